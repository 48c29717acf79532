/** `crypto`, `zlib` and `os` for objects. These are the parts of the simulated Node, in one library that all machines share. */
import { createHistogram } from 'node:perf_hooks';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { fill, machineGlobals } from '../../../sandbox/guards/machine-globals.ts';
import { mainProcess } from '../../../sandbox/guards/main-realm.ts';
import type { WrappedCall } from '../../../sandbox/guards/platform.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { cryptoPart } from '../../process/crypto/crypto.ts';
import { NodeLibrary } from '../../process/node-library.ts';
import { modules as allowList, namesIn } from '../../process/realm/allow-list.ts';
import { v8Members } from '../../process/realm/introspection.ts';
import { memoryBytes, osPart } from '../../process/system/os.ts';
import { zlibPart } from '../../process/system/zlib.ts';
import { type CallingMachine, fromFunctions, type Replacements } from './caller.ts';
import { later } from './time.ts';

/** Returns the machine whose code is running. A stream goes on long after the call that has made it. */
let currentMachine: () => CallingMachine;
let library: NodeLibrary | undefined;

/** To be called when a quantum of events begins. */
export function useNodePartsFor(current: () => CallingMachine): void {
  currentMachine = current;
}

function createLibrary(): NodeLibrary {
  const pool = { pool: (_: string, task: () => void) => later(currentMachine(), task) };
  const host = {
    get id() {
      return currentMachine().host.id;
    },
    get sockets() {
      return currentMachine().host.sockets;
    },
  };
  const sources = {
    stream: () => currentMachine().sources.stream(),
    unique: () => currentMachine().sources.unique(),
    fixedSalt: () => undefined,
  };
  return new NodeLibrary({ process: mainProcess })
    .add(osPart(host, mainProcess, () => currentMachine().globals.clock.elapsed()))
    .add(zlibPart(pool))
    .add(cryptoPart(pool, sources));
}

function isRefusedInProcesses(name: string): boolean {
  const [module = '', key = ''] = name.split('.');
  return namesIn(allowList[module]?.refused).includes(key);
}

/** The replacement for a member of one of these modules; undefined for any other name. */
export function fromNodeParts(what: string): ((call: WrappedCall) => unknown) | undefined {
  const [, isNew, name = ''] =
    /^(new )?(?:stream\.web\.)?((?:crypto|zlib|os)\..+|(?:Dec|C)ompressionStream)$/.exec(what) ?? [];
  if (name === '' || isRefusedInProcesses(name)) return undefined;
  const [module, ...path] = name.includes('.') ? name.split('.') : ['stream/web', name];
  return ({ args }) => {
    if (name.startsWith('crypto.generateKeyPair') && args[1]?.privateKeyEncoding?.cipher)
      unsupported(
        `${name} with a cipher`,
        'it draws a real salt; leave out the cipher, or make the key before the run',
      );
    library ??= createLibrary();
    const key = path.at(-1)!;
    const owner = unguarded(() =>
      path.slice(0, -1).reduce((parent: Untyped, step) => parent[step], library!.require(module!)),
    );
    return isNew ? new owner[key](...args) : owner[key](...args);
  };
}

/** Node keeps random bytes for these in its modules, where they would outlive a run. */
const withEntropy = ['getRandomValues', 'randomFillSync', 'randomBytes', 'randomUUID', 'randomUUIDv7'].map(
  (name): [string, Replacements[string]] => [
    `crypto.${name}`,
    ({ args }, { entropy }) => machineGlobals[`crypto.${name}`]!(entropy, ...(args as never[])),
  ],
);

const randomInt: Replacements[string] = ({ args, real }, machine) => {
  const callback = typeof args.at(-1) === 'function' ? args.at(-1) : undefined;
  const bounds: number[] = callback === undefined ? args : args.slice(0, -1);
  // Node throws the errors for invalid bounds.
  unguarded(() => real(...bounds));
  const [min, max] = bounds[1] === undefined ? [0, bounds[0]!] : [bounds[0]!, bounds[1]];
  const value = min + Number(fill(machine.entropy, Buffer.alloc(8)).readBigUInt64BE() % BigInt(max - min));
  return callback === undefined ? value : later(machine, () => callback(undefined, value));
};

const heapBytes = 64 * 2 ** 20;
const idleProcessor = () => ({ user: 0, system: 0 });
const idleLoop = () => ({ idle: 0, active: 0, utilization: 0 });

export const nodeParts: Replacements = {
  ...Object.fromEntries(withEntropy),
  'crypto.randomInt': randomInt,
  // Its methods are replaced, because libraries keep the object itself while they load.
  'crypto.subtle': ({ real }) => real(),
  // Libraries for metrics read these. Real figures would differ from run to run.
  ...fromFunctions('v8', v8Members()),
  'perf_hooks.eventLoopUtilization': idleLoop,
  'performance.eventLoopUtilization': idleLoop,
  'perf_hooks.monitorEventLoopDelay': () =>
    Object.assign(createHistogram(), { enable: () => true, disable: () => true }),
  'PerformanceObserver.observe': ({ args: [options] }) => {
    // Memory is never collected, so there is nothing to report.
    if (String(options?.type ?? options?.entryTypes) !== 'gc')
      unsupported('PerformanceObserver.observe', 'read the entries with performance.getEntries');
  },
  'navigator.hardwareConcurrency': () => 1,
  'process.getActiveResourcesInfo': () => [],
  'process.cpuUsage': idleProcessor,
  'process.threadCpuUsage': idleProcessor,
  'process.memoryUsage.rss': () => 2 * heapBytes,
  'process.memoryUsage': () => ({
    rss: 2 * heapBytes,
    heapTotal: heapBytes,
    heapUsed: heapBytes / 2,
    external: 0,
    arrayBuffers: 0,
  }),
  'process.availableMemory': () => memoryBytes.free,
  'process.constrainedMemory': () => 0,
};
