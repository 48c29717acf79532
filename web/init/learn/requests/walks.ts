/**
 * Uses the race finder's precondition search to find *walks*, sequences of requests that may make a refused request succeed, and converts
 * them into scenario steps. The search sees each request with one variable that selects its variant, and sees the guest (a second user) as
 * a second client.
 */
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import { isWrite } from '../../../../sim/http/routes/route.ts';
import type { ListedRequest, RequestVariable } from '../../../../sim/http/serial-support.ts';
import type { ClientMove } from '../../../races/experiment.ts';
import { type MoveSequence, Moves, valuesOf } from '../../../races/moves.ts';
import { PreconditionSearch, type WorkingRequest } from '../../../races/survey/preconditions.ts';
import { bearingOn } from '../../../races/survey/remedies.ts';
import type { LearntRequest, Setback, ValueSource } from '../knowledge.ts';
import { isBrokenWrite } from './broken-writes.ts';
import {
  type RefusedStep,
  type RequestCandidate,
  tryCandidate,
  type WorkingCandidate,
} from './candidates.ts';
import { withFields } from './fields.ts';
import { withPartsFrom } from './parts.ts';
import { effectsOf, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';
import { replaced } from './values.ts';

const helpersMax = 4;
const variantsMax = 6;
/** After this many failed walks for a route, only untried walks that add a single write are attempted. */
const attemptsMax = 24;
const guest = 'c2';

export const writesIn = ({ knowledge }: TrialSession): LearntRequest[] =>
  [...knowledge.requests.values()].filter(
    (request) =>
      isWrite(request.route) && !request.isAuxiliary && !request.logsOut && !isBrokenWrite(request),
  );

/** Copies a request under a new id, so that it can be varied while other requests keep using the original. */
const copyOf = (request: LearntRequest, suffix: string): LearntRequest => ({
  ...request,
  id: `${request.id} #${suffix}`,
  ...{ plainStep: undefined, feature: undefined, fields: [], isExplored: true, isAuxiliary: true },
});

/** The index of the variant that a move sends. 0 is the request as it was learnt. */
const variantOf = (move: ClientMove): number => valuesOf(move)[move.f] as number;
const isVaried = (move: ClientMove): boolean => variantOf(move) > 0 || move.client === guest;

export class LearntWalks {
  readonly #session: TrialSession;
  readonly #request: RefusedStep;
  readonly #refusal: Reaction;
  /** The sources of the values, such as ids, that this request needs other requests to create. */
  readonly #things: readonly ValueSource[];
  readonly #producers: readonly LearntRequest[];
  /** The variants of each request, by the name under which it is listed. */
  readonly #variants = new Map<string, FullStep[]>();

  /** @param refusal what the service does with the request as it is */
  constructor(session: TrialSession, request: RefusedStep, refusal: Reaction) {
    const { requests } = session.knowledge;
    this.#session = session;
    this.#request = request;
    this.#refusal = refusal;
    this.#things = session
      .sourcesIn(request.step)
      .filter((source) => ['created', 'mail'].includes(source.origin) && requests.has(source.request));
    this.#producers = [...new Set(this.#things.map((source) => requests.get(source.request)!))];
  }

  /**
   * Returns the first candidate with which the request succeeds, and leaves the service in the resulting state.
   * @param tried the walks that have already failed. New failures are added to it
   */
  async find(tried: Setback['tried']): Promise<WorkingCandidate | undefined> {
    const [session, request] = [this.#session, this.#request];
    for (const walk of this.#walks()) {
      const name = JSON.stringify(walk.map((move) => [move.f, move.client, variantOf(move)]));
      const write = this.#singleWriteIn(walk);
      if (tried.has(name) || !(write || (isWrite(request.route) && tried.size < attemptsMax))) continue;
      const candidate = this.#candidateOf(walk);
      if (candidate === undefined) continue;
      let found = await tryCandidate(session, candidate);
      if (write && !found)
        for (const other of await withPartsFrom(session, write, request, this.#refusal))
          found ??= await tryCandidate(session, other);
      if (found) return found;
      tried.add(name);
    }
    return undefined;
  }

  /** Like `find`, but only tries single writes, and returns the id of the one that helps. */
  async findWrite(): Promise<string | undefined> {
    for (const write of new Set(this.#walks().map((walk) => this.#singleWriteIn(walk)))) {
      const candidate = write && { step: this.#request.step, after: write.id, added: [], sources: [] };
      if (candidate && (await tryCandidate(this.#session, candidate))) return write.id;
    }
    return undefined;
  }

  /**
   * Lists the walks to try: the requests that create needed values, then some helper writes, then the refused request. The walk with no
   * helper and no variation is omitted, since it is known to fail.
   */
  #walks(): MoveSequence[] {
    const helpers = this.#helpers();
    const others = [...helpers, ...this.#producers];
    const refused = this.#listed('refused', this.#request, this.#things);
    const requests = [
      refused,
      ...others.map((other) => this.#listed(other.id, this.#writeBehind(other), [])),
    ];
    const moves = new Moves(requests, 2);
    // Describe each request as having no prerequisites, because the session sends those automatically.
    const profileOf = (other: LearntRequest): WorkingRequest => ({
      hasEffect: helpers.includes(other),
      situations: [{ walk: [moves.next([], other.id)!], changed: effectsOf(other) }],
    });
    const profiles = new Map(others.map((other) => [other.id, profileOf(other)]));
    const search = new PreconditionSearch({ requests, profiles, refusalOf: () => this.#refusal }, moves);
    return [...search.walksTo(refused, () => false)].filter(
      (walk) => walk.some(isVaried) || this.#helpersIn(walk).length > 0,
    );
  }

  /** Picks the writes that might make the request succeed. Most refusals cannot be fixed, so only the most closely related are tried. */
  #helpers(): LearntRequest[] {
    const [session, { route, step }] = [this.#session, this.#request];
    const needed = session.sourcesIn(step);
    const scoreOf = (other: LearntRequest) =>
      Number(session.sourcesIn(other.step).some((source) => needed.includes(source))) +
      bearingOn(effectsOf(other), this.#refusal) +
      Number(route.operation === undefined && route.path.startsWith(other.route.path));
    return writesIn(session)
      .filter(
        (other) =>
          scoreOf(other) > 0 &&
          other !== this.#request &&
          !needed.some(({ request }) => request === other.id),
      )
      .sort((left, right) => scoreOf(right) - scoreOf(left))
      .slice(0, helpersMax);
  }

  /**
   * Describes a request for the search, and records its variants. Each variant changes one field to another plausible value, such as a
   * flipped flag or another member of an enum.
   */
  #listed(name: string, request: RefusedStep, needed: readonly ValueSource[]): ListedRequest {
    const changes = request.fields.flatMap((field) =>
      field.choices.slice(0, 3).map((value) => ({ ...field, value })),
    );
    const steps = [
      request.step,
      ...changes.slice(0, variantsMax).map((change) => withFields(this.#session, request, [change])),
    ];
    this.#variants.set(name, steps);
    const made = this.#things.filter((source) => source.request === name);
    return {
      ...{ name, signature: name, predecessors: [], isRead: !isWrite(request.route) },
      ...{ isChosen: true, isSelected: true, declaresSuccess: false, isRetried: false },
      captures: Object.fromEntries(made.map(({ variable, capture }) => [variable, capture])),
      variables: [
        // `isAddress` makes the search keep the same variant when it repeats a write.
        { name, domain: name, source: 'pool', values: [...steps.keys()], isListed: true, isAddress: true },
        ...needed.map(
          ({ variable }): RequestVariable => ({
            name: variable,
            domain: variable,
            source: 'capture',
            initial: undefined,
          }),
        ),
      ],
    };
  }

  /** Returns the write that created a request's values: the request itself, or for a read of a list or mailbox, the write before it. */
  #writeBehind(request: LearntRequest): LearntRequest {
    return isWrite(request.route) ? request : this.#session.knowledge.requests.get(request.after!)!;
  }

  #helpersIn(walk: MoveSequence): MoveSequence {
    return walk.slice(this.#producers.length, -1);
  }

  /** The helper of a walk that has just one, and varies nothing. */
  #singleWriteIn(walk: MoveSequence): LearntRequest | undefined {
    const helpers = this.#helpersIn(walk);
    return helpers.length === 1 && !walk.some(isVaried) ? this.#requestOf(helpers[0]!) : undefined;
  }

  #requestOf({ f }: ClientMove): LearntRequest {
    return this.#session.knowledge.requests.get(f)!;
  }

  #stepOf(move: ClientMove): FullStep {
    return this.#variants.get(move.f)![variantOf(move)]!;
  }

  /**
   * Converts a walk into a candidate. Undefined if it needs a guest and there is none, or if it merely sends the request alone as the
   * guest.
   */
  #candidateOf(walk: MoveSequence): RequestCandidate | undefined {
    const last = walk.at(-1)!;
    const producer = walk.slice(0, this.#producers.length).find(isVaried);
    if (producer !== undefined) return this.#onOtherThing(producer);
    const added: LearntRequest[] = [];
    let after: string | undefined;
    for (const move of this.#helpersIn(walk)) {
      const write = this.#requestOf(move);
      if (after !== undefined || isVaried(move))
        added.push({
          ...copyOf(write, `before ${titleOf(this.#request.route)} ${added.length}`),
          ...{ step: this.#stepOf(move), after: after ?? write.after, isAuxiliary: !isVaried(move) },
        });
      after = (added.at(-1) ?? write).id;
    }
    const candidate = { step: this.#stepOf(last), after, added, sources: [] };
    if (last.client !== guest) return candidate;
    return walk.length > 1 ? this.#asGuest(candidate) : undefined;
  }

  #asGuest({ step, ...candidate }: RequestCandidate): RequestCandidate | undefined {
    const { guestHeaders } = this.#session.signIn;
    return guestHeaders && { ...candidate, step: { ...step, headers: { ...step.headers, ...guestHeaders } } };
  }

  /**
   * Builds a candidate that uses a resource created by a variant of the usual request, captured in new variables. If the resource is meant
   * for the guest, like an invitation, the guest sends the refused request.
   */
  #onOtherThing(move: ClientMove): RequestCandidate | undefined {
    const [producer, variant] = [this.#requestOf(move), this.#stepOf(move)];
    const [write, count] = [this.#writeBehind(producer), this.#session.knowledge.sources.length];
    const isForGuest = JSON.stringify(variant).includes('guest');
    const added = [{ ...copyOf(write, `variant${count}`), step: variant }];
    if (write !== producer)
      added.push({
        ...copyOf(producer, `variant${count}`),
        after: added[0]!.id,
        step: isForGuest ? replaced(producer.step, 'key', 'guest') : producer.step,
      });
    const needed = this.#things.filter(({ request }) => request === producer.id);
    const sources = needed.map((source, at) => ({
      ...source,
      variable: `v${count + at}`,
      request: added.at(-1)!.id,
    }));
    const step = needed.reduce(
      (sent, { variable }, at) => replaced(sent, variable, `{${sources[at]!.variable}}`),
      this.#request.step,
    );
    return isForGuest ? this.#asGuest({ step, added, sources }) : { step, added, sources };
  }
}
