/** Sends requests to a simulated service, and collects what it does with each. */

import { writeSync } from 'node:fs';
import { debuglog, stripVTControlCharacters } from 'node:util';
import { programClients } from '../../protocols/clients.ts';
import { unguarded } from '../guards/guards.ts';
import type { CookieJar } from '../http/client/cookies.ts';
import { send } from '../http/client/exchange.ts';
import { bodyText, type Outgoing } from '../http/messages.ts';
import type { TestWorld } from '../run/drivers/test-body/test-world.ts';
import type { Machine } from '../world/machines/machine.ts';
import { changedBy, intersect } from '../world/programs/footprints.ts';
import { plainText, type Reaction } from './requests/reaction.ts';
import type { ReadWatcher } from './requests/reads.ts';

const timeoutMs = 2_000;
/** How long to wait after a response for work that the request left running. */
const pauseMs = 50;
/** How long to wait for a rate limit that does not say when it ends. */
const quotaWaitsMs = [61_000, 901_000];
const restartMs = 30_000;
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

export class RequestSender {
  readonly #world: TestWorld;
  readonly #machine: Machine;
  readonly #watcher: ReadWatcher;
  readonly #mocks: readonly string[];
  #count = 0;
  /** Whether the service has answered with 429. */
  wasThrottled = false;

  /** @param mocks calls to these machines say nothing about success, since they may also report an error */
  constructor(world: TestWorld, machine: Machine, watcher: ReadWatcher, mocks: readonly string[]) {
    this.#mocks = mocks;
    this.#world = world;
    this.#machine = machine;
    this.#watcher = watcher;
  }

  async send(request: Outgoing, jar: CookieJar): Promise<Reaction> {
    let seen = await this.#sendOnce(request, jar);
    for (const waitMs of quotaWaitsMs) {
      if (seen.response?.status !== 429) break;
      this.wasThrottled = true;
      await this.#world.sleep(
        Math.min(3_600_000, 1_000 * Number(seen.response.headers.get('retry-after'))) || waitMs,
      );
      seen = await this.#sendOnce(request, jar);
    }
    if (isLogged) unguarded(() => writeSync(2, logEntry(request, seen)));
    return seen;
  }

  async #sendOnce(request: Outgoing, jar: CookieJar): Promise<Reaction> {
    const [world, machine, watcher] = [this.#world, this.#machine, this.#watcher];
    const { accesses, absences } = machine.world.programs;
    const streams = [machine.output.stderr, machine.output.stdout, watcher.uncaught];
    const [lengths, logged, { boots }] = [streams.map(({ length }) => length), accesses.log.length, machine];
    // The space lets the watcher tell this body from other empty objects that the program parses.
    const outgoing = request.body === '{}' ? { ...request, body: '{ }' } : request;
    const operation = `trial.${++this.#count}`;
    const { onFailure } = absences;
    let lacks: string | undefined;
    absences.onFailure = ({ refusal, name }) => {
      lacks = refusal?.capability ?? name;
    };
    watcher.begin(bodyText(outgoing));
    const host = await world.on('c1', (client) => client);
    const response = await world
      .use(programClients, (client) => send({ host, client, jar, timeoutMs, operation }, outgoing))
      .catch(() => undefined);
    const { reads } = watcher;
    await world.sleep(pauseMs);
    for (const error of watcher.uncaught.slice(lengths.at(-1))) absences.crashed(machine.id, error);
    absences.onFailure = onFailure;
    const printed = streams.flatMap((lines, at) => lines.slice(lengths[at])).map(stripVTControlCharacters);
    if (!machine.up || machine.boots !== boots) await world.sleep(restartMs);
    const log = accesses.log.slice(logged).filter(({ task }) => task.operation === operation);
    const local = (names: readonly string[]) =>
      names
        .filter((name) => !programFile.test(name) && !this.#mocks.includes(name.split('/')[0]!))
        .map((name) => name.slice(name.lastIndexOf('/') + 1));
    return {
      ...{ ...reads, response, printed, lacks },
      read: local(log.flatMap((access) => access.reads)),
      written: local(log.flatMap(({ writes }) => writes)),
      changed: local(log.flatMap((access) => changedBy([access]))),
      updated: local(changedBy(log.filter(({ reads, writes }) => intersect(reads, writes)))),
      errors: log.flatMap(({ error }) =>
        error === undefined || /^(E[A-Z]+|NOSCRIPT)$/.test(error.code) ? [] : error.message,
      ),
    };
  }
}
