/** Sends requests to a simulated service, collects what it does with each, and takes it back to a saved state. */

import { writeSync } from 'node:fs';
import { debuglog, stripVTControlCharacters } from 'node:util';
import { programClients } from '../../../protocols/clients.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { Access } from '../../engine/world/programs/accesses.ts';
import { trackChanges } from '../../engine/world/programs/changes.ts';
import { changedBy, intersect, isSql } from '../../engine/world/programs/footprints.ts';
import type { World } from '../../engine/world/world.ts';
import { guessRoute } from '../../programs/requests.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import type { TestWorld } from '../../sweep/test-body/test-world.ts';
import { CookieJar } from '../../web/http/client/cookies.ts';
import { listens, type Sender, send } from '../../web/http/client/exchange.ts';
import { bodyText, type Outgoing } from '../../web/http/messages.ts';
import { hasWorked, plainText, type Reaction } from './requests/reaction.ts';
import type { ReadWatcher } from './requests/reads.ts';

const timeoutMs = 2_000;
/** How long to wait after a response for work that the request left running. */
const pauseMs = 50;
/** How long to wait for a rate limit that does not say when it ends. */
const quotaWaitsMs = [61_000, 901_000];
/** How long a program may take to start, or to return a connection after its response. */
const patienceMs = 60_000;
/** How long another program gets to come back after a crash. */
const comebackMs = 3_000;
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

export class RequestSender {
  readonly #world: TestWorld;
  readonly #simulated: World;
  readonly #machine: Machine;
  readonly #target: string;
  readonly #watcher: ReadWatcher;
  readonly #mocks: readonly string[];
  #stores: ReturnType<typeof trackChanges> | undefined;
  /** The length of the log of accesses when the stores were last in the saved state. */
  #savedAt = 0;
  /** How often each route has kept a connection, or has been followed by a crash. */
  readonly #incidents = new Map<string, number>();
  #count = 0;
  /** Whether the service has answered with 429. */
  wasThrottled = false;

  /** @param mocks calls to these machines say nothing about success, since they may also report an error */
  constructor(
    world: TestWorld,
    { machine, simulated }: { readonly machine: Machine; readonly simulated: World },
    target: string,
    watcher: ReadWatcher,
    mocks: readonly string[],
  ) {
    this.#mocks = mocks;
    this.#world = world;
    this.#simulated = simulated;
    this.#machine = machine;
    this.#target = target;
    this.#watcher = watcher;
  }

  async send(request: Outgoing, jar: CookieJar): Promise<Reaction> {
    const mayLackConnections = this.#borrowed.length > 0;
    let seen = await this.#sendOnce(request, jar);
    if (mayLackConnections && (seen.response?.status ?? 500) >= 500 && seen.statements.length === 0) {
      await this.#restart();
      seen = await this.#sendOnce(request, jar);
    }
    for (const waitMs of quotaWaitsMs) {
      if (seen.response?.status !== 429) break;
      this.wasThrottled = true;
      await this.#world.sleep(
        Math.min(3_600_000, 1_000 * Number(seen.response.headers.get('retry-after'))) || waitMs,
      );
      seen = await this.#sendOnce(request, jar);
    }
    // A request that has failed may never be sent again, and one kept connection does not prove a leak.
    if (!hasWorked(seen) && this.#kept.some(({ operation }) => operation === this.#operation))
      seen = { ...seen, bug: seen.bug ?? (await this.#sendOnce(request, jar)).bug };
    if (isLogged) unguarded(() => writeSync(2, masked(logEntry(request, seen))));
    return seen;
  }

  /** See `ServiceProbe`. */
  save(): void {
    const world = this.#simulated;
    try {
      if (this.#stores === undefined) this.#stores = trackChanges(world);
      else this.#stores.save();
      this.#savedAt = world.programs.accesses.log.length;
    } catch (error) {
      // A store is busy. Learning can go on without this state, and the rehearsal finds what has depended on leftovers.
      if (Object(error).code === undefined) throw error;
      this.#savedAt = Number.POSITIVE_INFINITY;
    }
  }

  /** See `ServiceProbe`. */
  undo(): boolean {
    const { log } = this.#machine.world.programs.accesses;
    if (this.#stores === undefined || changedBy(log.slice(this.#savedAt)).length === 0) return false;
    this.#stores.undo();
    this.save();
    return true;
  }

  /** The name of the latest request in the log of accesses. */
  get #operation(): string {
    return `trial.${this.#count}`;
  }

  /** The connections that earlier requests still hold. */
  get #borrowed() {
    return this.#simulated.machines
      .flatMap(({ database }) => database?.connections() ?? [])
      .filter(({ isBorrowed, task }) => isBorrowed && task.operation !== undefined);
  }

  /** Those of them that are idle although their requests have been answered. */
  get #kept() {
    return this.#simulated.machines.flatMap(({ database }) => database?.keptConnections() ?? []);
  }

  async #asClient<T>(use: (sender: Sender) => Promise<T>, jar = new CookieJar()): Promise<T> {
    const host = await this.#world.on('c1', (client) => client);
    return this.#world.use(programClients, (client) => use({ host, client, jar, timeoutMs }));
  }

  async #restart(): Promise<void> {
    const { id, up } = this.#machine;
    if (up) this.#world.kill(id, { storage: 'keep' });
    await this.#world.sleep(pauseMs);
    this.#world.restart(id);
    await this.#asClient((sender) => listens(sender, this.#target, patienceMs));
  }

  /** A single incident may be intended, or be the work of a timer. */
  #isSecond(incident: string, { method, url }: Outgoing): boolean {
    const key = `${incident} ${guessRoute({ name: `${method} ${new URL(url).pathname}` })}`;
    return this.#incidents.set(key, (this.#incidents.get(key) ?? 0) + 1).get(key) === 2;
  }

  async #leakOf(operation: string, request: Outgoing): Promise<string | undefined> {
    const keptAfter = async (within: number) => {
      const find = () => this.#kept.find((kept) => kept.operation === operation);
      if (find()) await this.#world.until(() => !find(), { within }).catch(() => {});
      return find();
    };
    const isSuspect = (await keptAfter(timeoutMs)) !== undefined && this.#isSecond('leak', request);
    const { isInTransaction, service } = (await keptAfter(isSuspect ? patienceMs : 1)) ?? {};
    // Its locks would block other requests, and the pool may give it to one of them.
    if (isInTransaction) await this.#restart();
    if (!isSuspect || service === undefined) return undefined;
    return isInTransaction
      ? `leaves a transaction open on ${service}`
      : `does not return its connection to ${service}`;
  }

  async #sendOnce(request: Outgoing, jar: CookieJar): Promise<Reaction> {
    const [world, machine, watcher] = [this.#world, this.#machine, this.#watcher];
    const { accesses, absences } = machine.world.programs;
    const streams = [machine.output.stderr, machine.output.stdout, watcher.uncaught];
    const [lengths, logged, { boots }] = [streams.map(({ length }) => length), accesses.log.length, machine];
    // The space lets the watcher tell this body from other empty objects that the program parses.
    const outgoing = request.body === '{}' ? { ...request, body: '{ }' } : request;
    this.#count++;
    const operation = this.#operation;
    const { onFailure } = absences;
    let lacks: Reaction['lacks'];
    absences.onFailure = ({ refusal, name }) => {
      lacks = refusal ?? { capability: name, instead: 'add a mock for it' };
    };
    const others = this.#simulated.serverMachines.filter((other) => other !== machine && other.up);
    watcher.begin(bodyText(outgoing));
    const response = await this.#asClient((sender) => send({ ...sender, operation }, outgoing), jar).catch(
      () => undefined,
    );
    const { reads } = watcher;
    await world.sleep(pauseMs);
    for (const error of watcher.uncaught.slice(lengths.at(-1))) absences.crashed(machine.id, error);
    absences.onFailure = onFailure;
    const printed = streams.flatMap((lines, at) => lines.slice(lengths[at])).map(stripVTControlCharacters);
    const hasEnded = !machine.up || machine.boots !== boots;
    const crash = watcher.crash ?? (hasEnded ? 'the process ends' : undefined);
    if (hasEnded) await this.#restart();
    // A wrong guess may also crash a service behind this one, which the next attempt needs again.
    if (others.some(({ up }) => !up)) await world.sleep(comebackMs);
    const isToBlame =
      crash !== undefined && !lacks && (response === undefined || this.#isSecond('crash', request));
    const bug =
      (await this.#leakOf(operation, request)) ?? (isToBlame ? `crashes the service: ${crash}` : undefined);
    const log = accesses.log.slice(logged).filter(({ task }) => task.operation === operation);
    const local = (names: readonly string[]) =>
      names
        .filter((name) => !programFile.test(name) && !this.#mocks.includes(name.split('/')[0]!))
        .map((name) => name.slice(name.lastIndexOf('/') + 1));
    return {
      ...{ ...reads, response, printed, lacks, bug },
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
