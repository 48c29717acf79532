/** `util.debounce`, `util.throttle` and `navigator.locks` for objects. These are Node's own modules, on the timers and the locks of a machine. */
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { mainProcess } from '../../../sandbox/guards/main-realm.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { derive, NodeLibrary } from '../../process/node-library.ts';
import { type LockClient, locksPart, WebLocks } from '../../process/threads/locks.ts';
import type { CallingMachine, Replacements } from './caller.ts';
import { inContext, ofProtocols } from './time.ts';

const libraries = new WeakMap<CallingMachine, NodeLibrary>();

function createLibrary(machine: CallingMachine): NodeLibrary {
  const client: LockClient = { table: new WebLocks(), id: () => machine.host.id, bind: (task) => task };
  const timers = () => ({
    setTimeout: (task: unknown, ms: number) => ofProtocols('setTimeout', machine, inContext(task), ms),
    clearTimeout: (timer: unknown) => ofProtocols('clearTimeout', machine, timer),
  });
  const getLibuvNow = () => Math.floor(machine.globals.clock.elapsed());
  return new NodeLibrary({ process: mainProcess }).add(locksPart(() => client)).add({
    copies: /^internal\/util\/(debounce|throttle)$/,
    modules: { timers },
    bindings: { timers: (below) => derive(below(), { getLibuvNow }) },
  });
}

const moduleOf = (machine: CallingMachine, id: string): Untyped =>
  unguarded(() => libraries.getOrInsertComputed(machine, createLibrary).require(id));

export const waiting: Replacements = {
  'util.debounce': ({ args }, machine) => moduleOf(machine, 'internal/util/debounce')(...args),
  'util.throttle': ({ args }, machine) => moduleOf(machine, 'internal/util/throttle')(...args),
  'navigator.locks.request': ({ args }, machine) =>
    moduleOf(machine, 'internal/locks').locks.request(...args),
  'navigator.locks.query': (_, machine) => moduleOf(machine, 'internal/locks').locks.query(),
};
