/** Sends the requests of a scenario to services in memory, and records them as the HTTP workload does. */

import { type Answer, isServerFailure, type Operation } from '../../../../sim/check/index.ts';
import { propertiesOf } from '../../../../sim/check/plain.ts';
import type { Interruptions } from '../../../../sim/engine/run/drivers/interruptions.ts';
import { bodyText, parsed } from '../../../../sim/http/messages.ts';
import { fill } from '../../../../sim/http/requests/fill.ts';
import type { RequestPlan, RequestTemplate } from '../../../../sim/http/requests/plan.ts';
import { planRequests, stepsOf } from '../../../../sim/http/requests/plan.ts';
import { find } from '../../../../sim/http/responses/captures.ts';
import { classify } from '../../../../sim/http/responses/classify.ts';
import type { ClientMove } from '../../../races/experiment.ts';
import { sourceOf, valuesOf } from '../../../races/moves.ts';
import type { Call } from '../../../races/observation.ts';
import type { TestedSystem } from '../../../races/system.ts';
import type { Incoming, Reply } from './steps.ts';
import { latencyUs, type MemoryWorld } from './world.ts';

const timeoutUs = 10_000_000;
const backoffUs = 100_000;
const headers = new Headers();

/** What has come of one attempt. It has no status if no response has arrived. */
interface Exchanged {
  readonly status?: number;
  readonly body?: unknown;
  readonly cookie?: string | undefined;
  readonly failure?: 'none' | 'disconnected';
  readonly servedBy?: string;
  readonly isInstant?: boolean;
}

export class MemoryClients {
  /** By client. */
  cookies: ReadonlyMap<string, string> = new Map();
  /** How much longer a program takes before it looks at a request. */
  slownessUs = 0;
  readonly #world: MemoryWorld;
  readonly #interruptions: Interruptions;
  readonly #system: TestedSystem;
  readonly #plan: RequestPlan;
  /** The bodies of responses, by the label of their request. */
  readonly #bodies = new Map<unknown, unknown>();
  #position = 0;

  constructor(world: MemoryWorld, interruptions: Interruptions, system: TestedSystem) {
    this.#system = system;
    this.#world = world;
    this.#interruptions = interruptions;
    this.#plan = planRequests(system.scenario.workload.settings ?? {});
  }

  /** Resolves with false if the scenario has no login. */
  async logIn(client: string): Promise<boolean> {
    for (const template of this.#plan.login) await this.send({ client, f: 'login' }, 1, template);
    return this.#plan.login.length > 0;
  }

  async send(
    move: ClientMove,
    timeoutFactor = 1,
    template = stepsOf(this.#plan).find(({ name }) => name === move.f)!,
  ): Promise<Call> {
    const { client, f, value, interrupt } = move;
    const { isRead, method, retries } = template;
    const {
      label = `${client}.${f}`,
      hangUpMs,
      replica,
    } = propertiesOf(value) as { label?: string; hangUpMs?: number; replica: string };
    const values = this.#valuesFor(move, template);
    if (Object.values(values).includes(undefined)) {
      const operation = { process: 0, client, f, type: 'fail', call: -1, return: -1 } as const;
      return { operation, readWriteSet: [], isRead, isUnsent: true };
    }
    const outgoing = fill(template, values, this.#plan.target);
    const [url, text] = [outgoing.url.slice(this.#plan.target.length), bodyText(outgoing)];
    const title = [method, url, ...(text === undefined ? [] : [text])].join(' ');
    const [call, callUs] = [this.#position++, this.#world.nowUs];
    const answerTo = ({ status, body = null, failure }: Exchanged): Answer =>
      status === undefined ? { kind: failure! } : classify(outgoing, { status, headers, body });
    let attempts = 0;
    const last = await this.#interruptions.during(label, interrupt, async () => {
      for (;;) {
        const isImpatient = attempts++ === 0 && hangUpMs !== undefined;
        const limitUs = isImpatient ? 1000 * hangUpMs : timeoutFactor * timeoutUs;
        const exchanged = await this.#exchange({ client, f, values, label, title, replica }, limitUs);
        if (attempts > retries || !isUnknown(exchanged, answerTo(exchanged))) return exchanged;
        if (!isImpatient) await this.#world.sleep(backoffUs * attempts);
      }
    });
    const { body, cookie, servedBy, isInstant } = last;
    const answer = answerTo(last);
    const isOk = !isUnknown(last, answer);
    this.#bodies.set(label, body);
    if (cookie !== undefined) this.cookies = new Map([...this.cookies, [client, cookie]]);
    const operation: Operation = {
      ...{ process: 0, client, f, id: label, title, request: { method, url, body: text ?? '' }, value },
      ...{ type: isOk ? 'ok' : 'info', answer, ...(isOk && body !== undefined && { output: body }) },
      ...{ call, return: this.#position++, callUs, returnUs: this.#world.nowUs },
    };
    return {
      operation,
      readWriteSet: this.#interruptions.readWriteSetOf(label),
      isRead,
      ignore: this.#system.ignore,
      ...(servedBy !== undefined && { servedBy, isInstant }),
      route: { name: `${method} ${template.url.slice(this.#plan.target.length)}` },
      idempotence: method === 'PUT' ? 'replaces' : method === 'DELETE' ? 'removes' : undefined,
      wasRepeated: attempts > 1 || undefined,
      sent: Object.values(values),
      body: parsed(text ?? ''),
      captured: Object.values(template.capture).map((query) => this.#captured(label, query)),
      retryAfterMs: propertiesOf(body).retryAfterMs as number | undefined,
      setsCookie: cookie !== undefined,
      ...template.accepted,
    };
  }

  #valuesFor(move: ClientMove, { variables }: RequestTemplate): Incoming['values'] {
    const given: Incoming['values'] = { client: move.client, ...valuesOf(move) };
    const resolved = (value: unknown) =>
      sourceOf(value) === undefined
        ? value
        : this.#captured(sourceOf(value), propertiesOf(value).at as string);
    return Object.fromEntries(variables.map((name) => [name, resolved(given[name])]));
  }

  #captured(label: unknown, query: string): unknown {
    return find(query, { headers, text: '', body: this.#bodies.get(label) })?.[0]?.value;
  }

  /** Each client has a replica of its own, unless the request names one. */
  #exchange(
    request: Pick<Incoming, 'client' | 'values'> & Record<'f' | 'label' | 'title' | 'replica', string>,
    limitUs: number,
  ): Promise<Exchanged> {
    const world = this.#world;
    const { client, values, f, label, title, replica } = request;
    const { programMachines: machines, programs } = world;
    const machine = world.machine(replica) ?? machines[(Number(client.slice(1)) - 1) % machines.length]!;
    const incoming = { client, values, cookie: this.cookies.get(client), hasHungUp: false };
    return new Promise((resolve) => {
      const reset = () => end({ failure: 'disconnected' });
      const end = (exchanged: Exchanged) => {
        machine.connections.delete(reset);
        world.at(world.nowUs + latencyUs, () => resolve(exchanged));
      };
      world.after(limitUs, () => {
        if (!machine.connections.has(reset)) return;
        incoming.hasHungUp = true;
        end({ failure: 'none' });
      });
      programs.accesses.answers.delete(label);
      machine.connections.add(reset);
      world.after(latencyUs + this.slownessUs, () => {
        if (machine.listened.length === 0) return reset();
        const arrivalUs = world.nowUs;
        const respond = (reply: unknown) => {
          if (incoming.hasHungUp) return;
          const [status, body, cookie] = partsOf(reply instanceof Error ? 500 : (reply as Reply));
          const served = { servedBy: machine.id, isInstant: world.nowUs === arrivalUs };
          programs.accesses.answers.set(label, served);
          end({ status, body: structuredClone(body), cookie, ...served });
        };
        const handled = machine.process!.handlers[f]!(incoming);
        if (typeof handled === 'object' && 'next' in handled)
          machine.perform(handled, { name: title, operation: label }, respond);
        else respond(handled);
      });
    });
  }
}

const partsOf = (reply: Reply): Exclude<Reply, number> =>
  typeof reply === 'number' ? [reply, undefined] : reply;

const isUnknown = ({ status }: Exchanged, { kind }: Answer): boolean =>
  status === undefined || isServerFailure(kind);
