/**
 * Sends trial requests to a service for `skerry init`, and collects clues from each: the fields that its handler reads, what it prints, and
 * what the simulation lacks. A crash or a connection leak would end a normal run. Here a wrong guess may have caused it, so it is only
 * recorded, and the service is restarted if necessary.
 */

import { writeSync } from 'node:fs';
import { debuglog, stripVTControlCharacters } from 'node:util';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { changedBy, intersect, isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { CookieJar } from '../../../sim/http/client/cookies.ts';
import { deliver, listens, type Sender } from '../../../sim/http/client/exchange.ts';
import { bodyText, type Outgoing } from '../../../sim/http/messages.ts';
import { connectionOf } from '../../../sim/http/workload/user.ts';
import { guessRoute } from '../../../sim/programs/requests.ts';
import { masked } from '../../../sim/programs/secrets/secrets.ts';
import { unguarded } from '../../../sim/sandbox/guards/guards.ts';
import { suspectMockIn } from '../../races/judge/leftovers.ts';
import type { DirectedWorld } from '../../races/lab/directed-world.ts';
import { prospectOf } from '../../races/survey/prospects.ts';
import { hasWorked, plainText, type Reaction } from './requests/reaction.ts';
import type { ReadWatcher } from './requests/reads.ts';

/** How long a request may keep a connection after its response, before that is suspect and before it is a leak. */
const keptMs = { suspect: 2_000, leak: 60_000 };
/** How long another program gets to come back after a crash. */
const comebackUs = 3_000_000;
/** Code and templates that are loaded on demand do not count as stored data. */
const programFile = /node_modules|\.([cm]?[jt]s|map|html|hbs|ejs|pug|edge|lua)$/;
/** With `NODE_DEBUG=skerry`, each attempt is printed. */
const isLogged = debuglog('skerry').enabled;

function logEntry({ method, url, body = '' }: Outgoing, { response, changed, errors }: Reaction): string {
  const answer =
    response === undefined ? 'no response' : `${response.status} ${plainText(response.text).slice(0, 400)}`;
  const effects = [...new Set(changed)].map((name) => `changed ${name}`);
  return `${method} ${url} ${body}\n  → ${[answer, ...errors, ...effects].join('; ')}\n`;
}

/** See `Reaction.statements`. The names of keys and files depend on the request, so only tables and machines are named. */
function statementOf(access: Access): string[] {
  const { store, syntax, reads, writes } = access;
  const places = [...reads, ...writes];
  if (places.every((name) => programFile.test(name)) && !syntax?.takesLock) return [];
  return [
    `${syntax?.command ?? store} ${writes.length > 0} ${isSql(access) || store === 'call' ? places : ''}`,
  ];
}

/** See `Reaction.emptyLookup`. */
function emptyLookupIn(log: readonly Access[]): Reaction['emptyLookup'] {
  const lookups = log.filter((access) => isSql(access) && access.reads.length > 0);
  const empty = lookups.findLast(({ remote }) => remote?.missedKey);
  return (
    empty && {
      tables: empty.reads.map((name) => name.split('/').at(-1)!),
      key: empty.remote!.missedKey!,
      statement: empty.remote!.summary,
      isLast: empty === lookups.at(-1),
    }
  );
}

export function logAttempt(text: () => string): void {
  if (isLogged) unguarded(() => writeSync(2, masked(text())));
}

export class WatchedService {
  readonly #world: DirectedWorld;
  readonly #machine: Machine;
  readonly #target: string;
  readonly #watcher: ReadWatcher;
  readonly #mocks: readonly string[];
  /** How often each route has kept a connection, or has been followed by a crash. */
  readonly #incidents = new Map<string, number>();
  #count = 0;

  /** @param mocks the names of the mock machines. Calling one is no sign that a request worked, since the call may be an error report */
  constructor(
    world: DirectedWorld,
    machine: Machine,
    target: string,
    watcher: ReadWatcher,
    mocks: readonly string[],
  ) {
    this.#mocks = mocks;
    this.#world = world;
    this.#machine = machine;
    this.#target = target;
    this.#watcher = watcher;
    world.run.world.programs.accesses.notesMisses = true;
  }

  async send(request: Outgoing, jar: CookieJar, timeoutMs?: number): Promise<Reaction> {
    const sendOnce = () => this.#sendOnce(request, jar, timeoutMs);
    const mayLackConnections = this.#borrowed.length > 0;
    let seen = await sendOnce();
    if (mayLackConnections && (seen.response?.status ?? 500) >= 500 && seen.statements.length === 0) {
      await this.#restart();
      seen = await sendOnce();
    }
    // If a failed request has kept a connection, repeat it now. It takes two occurrences to prove a leak, and it may never be sent again.
    if (
      !hasWorked(seen) &&
      this.#world.keptConnections.some(({ operation }) => operation === this.#operation)
    )
      seen = { ...seen, bug: seen.bug ?? (await sendOnce()).bug };
    logAttempt(() => logEntry(request, seen));
    return seen;
  }

  /** The name of the latest request in the log of accesses. */
  get #operation(): string {
    return `trial.${this.#count}`;
  }

  /** The connections that earlier requests still hold. */
  get #borrowed() {
    return this.#world.run.world.machines
      .flatMap(({ database }) => database?.connections() ?? [])
      .filter(({ isBorrowed, task }) => isBorrowed && task.operation !== undefined);
  }

  #asClient<T>(use: (sender: Sender) => Promise<T>, jar = new CookieJar(), timeoutMs?: number): Promise<T> {
    const { clients } = this.#world;
    return clients.on('c1', (host) => use(connectionOf(clients.context, host)(jar, timeoutMs)));
  }

  async #restart(): Promise<void> {
    await this.#world.restart(this.#machine);
    await this.#asClient((sender) => listens(sender, this.#target));
    await this.#world.sleep(0);
  }

  /**
   * Counts a crash or leak on the request's route, and returns whether it is the second one. A single incident may be intended, or be
   * caused by a timer.
   */
  #isSecond(incident: string, { method, url }: Outgoing): boolean {
    const key = `${incident} ${guessRoute({ name: `${method} ${new URL(url).pathname}` })}`;
    return this.#incidents.set(key, (this.#incidents.get(key) ?? 0) + 1).get(key) === 2;
  }

  async #leakOf(operation: string, request: Outgoing): Promise<string | undefined> {
    const keptAfter = async (withinMs: number) => {
      const find = () => this.#world.keptConnections.find((kept) => kept.operation === operation);
      await this.#world.until(() => !find(), 1000 * withinMs);
      return find();
    };
    const isSuspect = (await keptAfter(keptMs.suspect)) !== undefined && this.#isSecond('leak', request);
    const { isInTransaction, service } = (await keptAfter(isSuspect ? keptMs.leak : 1)) ?? {};
    // Restart to end the open transaction. Its locks would block other requests, and the pool may hand its connection to one of them.
    if (isInTransaction) await this.#restart();
    if (!isSuspect || service === undefined) return undefined;
    return isInTransaction
      ? `leaves a transaction open on ${service}`
      : `does not return its connection to ${service}`;
  }

  async #sendOnce(request: Outgoing, jar: CookieJar, timeoutMs?: number): Promise<Reaction> {
    const [world, machine, watcher] = [this.#world, this.#machine, this.#watcher];
    const { missingFeatures } = machine.world.programs;
    const streams = [machine.output.stderr, machine.output.stdout, watcher.uncaught];
    const [lengths, { boots }] = [streams.map(({ length }) => length), machine];
    // The space lets the watcher tell this body from other empty objects that the program parses.
    const outgoing = request.body === '{}' ? { ...request, body: '{ }' } : request;
    this.#count++;
    const operation = this.#operation;
    const { onFailure } = missingFeatures;
    let lacks: Reaction['lacks'];
    missingFeatures.onFailure = ({ refusal, name }) => {
      lacks = refusal ?? { capability: name, instead: 'add a mock for it' };
    };
    const others = this.#world.run.world.serverMachines.filter((other) => other !== machine && other.up);
    watcher.begin(bodyText(outgoing));
    const send = (sender: Sender) => deliver({ ...sender, operation }, outgoing);
    const { response, error } = await this.#asClient(send, jar, timeoutMs);
    const { reads } = watcher;
    await world.activity.settle();
    for (const thrown of watcher.uncaught.slice(lengths.at(-1))) missingFeatures.crashed(machine.id, thrown);
    missingFeatures.onFailure = onFailure;
    const printed = streams.flatMap((lines, at) => lines.slice(lengths[at])).map(stripVTControlCharacters);
    const hasEnded = !machine.up || machine.boots !== boots;
    const crash = watcher.crash ?? (hasEnded ? 'the process ends' : undefined);
    if (hasEnded) await this.#restart();
    // A wrong guess may also crash a service behind this one, which the next attempt needs again.
    if (others.some(({ up }) => !up)) await world.sleep(comebackUs);
    const isToBlame =
      crash !== undefined && !lacks && (response === undefined || this.#isSecond('crash', request));
    const bug =
      (await this.#leakOf(operation, request)) ?? (isToBlame ? `crashes the service: ${crash}` : undefined);
    const log = world.clients.interruptions.readWriteSetOf(operation);
    world.clients.interruptions.clear();
    const isMock = (name: string) => this.#mocks.includes(name.split('/')[0]!);
    const local = (names: readonly string[]) =>
      names
        .filter((name) => !programFile.test(name) && !isMock(name))
        .map((name) => name.slice(name.lastIndexOf('/') + 1));
    return {
      ...{ ...reads, response, error, printed, lacks, crash, bug },
      prospect: prospectOf(log),
      emptyLookup: emptyLookupIn(log),
      mayBlameMock: suspectMockIn(log, [...printed, response?.text].join(), isMock) !== undefined,
      statements: log.flatMap(statementOf).sort(),
      read: local(log.flatMap((access) => access.reads)),
      written: local(log.flatMap(({ writes }) => writes)),
      changed: local(log.flatMap((access) => changedBy([access]))),
      updated: local(
        changedBy(
          log.filter(({ reads, writes, syntax }) => syntax?.command === 'update' || intersect(reads, writes)),
        ),
      ),
      errors: log.flatMap(({ error }) =>
        error === undefined || /^(E[A-Z]+|NOSCRIPT)$/.test(error.code) ? [] : error.message,
      ),
    };
  }
}
