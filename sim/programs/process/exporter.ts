/** Lets a workload call the functions that the main module of a process exports. */
import type { Host } from '../../../protocols/host.ts';
import { calledFunctions, returnMs } from '../../engine/scenario/called-functions.ts';
import { signatures } from '../../engine/scenario/signatures.ts';
import type { Exporter } from '../../engine/world/programs/exported.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { EventLoop } from './loop/event-loop.ts';

type Exports = Readonly<Record<string, unknown>>;

/** The position of the parameter that is called `signal` or `abortSignal`. The name decides, because a further parameter may mean anything, such as a time to live. */
export function signalPlaceIn(task: unknown): number | undefined {
  const [, parameters = ''] = /^[^(=]*\(([^)]*)\)/.exec(typeof task === 'function' ? String(task) : '') ?? [];
  const names = parameters
    .replace(/\/\*.*?\*\/|\/\/.*/g, '')
    .replace(/\{[^}]*\}|\[[^\]]*\]/g, '_')
    .split(',');
  const place = names.findIndex((name) => /^\s*_?(signal|abortSignal)\b/.test(name));
  return place < 0 ? undefined : place;
}

/** To be called when the main module has been loaded. A process without such functions is left to itself. */
export function offerExports(host: ProcessHost, loop: EventLoop, exports: Exports): void {
  // The methods of an object need their `this`.
  const owners = [exports.default, exports].filter(
    (owner) => typeof owner === 'object' && owner !== null,
  ) as Exports[];
  const ownerOf = (name: string) => owners.find((owner) => typeof owner[name] === 'function');
  const exported = (name: string) => owners.find((owner) => owner[name] !== undefined)?.[name];
  const isServer = host.peers.includes(host.id);
  // A client's machine may also run the program of the set-up, or one that has chosen to take its calls as lines.
  if (!isServer && !host.run.exported.unreadyClients.includes(host.id)) return;
  const names = isServer ? Object.values(calledFunctions).flat() : Object.keys(signatures);
  if (names.every((name) => ownerOf(name) === undefined)) return;
  loop.keepAliveWhile(() => true);
  const waiting = new Set<(error: Error) => void>();
  const endedError = () => new Error('its process ended');
  void host.ended.then(() => {
    for (const fail of waiting) fail(endedError());
  });
  const exporter: Exporter = {
    get isRunning() {
      return loop.isRunning;
    },
    // The length of a function leaves out default and rest parameters.
    reportsLoss:
      ((exported('acquire') as () => unknown)?.length ?? 0) > 1 && signalPlaceIn(exported('acquire')) !== 1,
    signalPlaceOf: (name, owner = ownerOf(name)) => signalPlaceIn((owner as Exports | undefined)?.[name]),
    exported,
    find(name) {
      const owner = ownerOf(name);
      return owner && (owner[name] as () => unknown).bind(owner);
    },
    run: (caller: Host<never>, task) =>
      new Promise((resolve, reject) => {
        const settle = (action: () => void) => waiting.delete(fail) && caller.clock.after(returnMs, action);
        const fail = (error: unknown) => settle(() => reject(error));
        waiting.add(fail);
        if (!loop.isRunning) fail(endedError());
        // The code of a process that was killed may run on for a moment, but nobody learns what it returns.
        loop.poll(() => {
          (async () => task())().then(
            (result) => loop.isRunning && settle(() => resolve(result)),
            (error) => loop.isRunning && fail(error),
          );
        });
      }),
    sleep: (ms) => new Promise((resolve) => void host.clock.after(ms, loop.bind('Timeout', resolve))),
  };
  host.run.exported.byMachine.set(host.id, exporter);
}
