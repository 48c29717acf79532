/**
 * `npm run bench -- processes`: what ordinary Node programs cost on simulated machines, compared with programs of a `Host`.
 */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Host } from '../../protocols/host.ts';
import type { ProcessHost } from '../../sim/engine/world/programs/process-host.ts';
import { loadProgram } from '../../sim/programs/process/process.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../load.ts';
import { runFor } from './worlds.ts';

const surroundings = { argv: ['/program.js'], env: {} };
const ticking = 'for (let i = 1; i <= 40; i += 1) setInterval(() => {}, i);';

/** Prints a table. `runs` worlds with five processes each must leave nothing behind. */
export async function processes(runs: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-bench-'));
  try {
    const started = async (name: string, text: string) => {
      writeFileSync(join(folder, name), text);
      return (await loadProgram(name, folder)).start;
    };
    const [empty, ticks] = [await started('empty.js', ''), await started('ticks.js', ticking)];
    const start = (host: Host) => void ticks(host as never, surroundings);
    print('start of an empty process', ...(await startOf(empty)));

    const timers = (host: Host) => {
      const repeat = (ms: number): void => void host.clock.after(ms, () => repeat(ms));
      for (let i = 1; i <= 40; i += 1) repeat(i);
    };
    const perEvent = async (program: (host: Host) => void) => {
      await runFor(500, 5, program, () => 0);
      const { count, ms } = await runFor(2000, 5, program, (world) => world.loop.event + 1);
      return (ms * 1000) / count;
    };
    const [native, guest] = [await perEvent(timers), await perEvent(start)];
    print(
      'a timer of a program',
      `${guest.toFixed(2)} µs`,
      `${(guest / native).toFixed(1)} times that of a Host`,
    );

    const repeat = async (count: number) => {
      for (let i = 0; i < count; i += 1) await runFor(5, 5, start, () => 0);
      return heapBytes();
    };
    const before = await repeat(50);
    const grown = (await repeat(runs)) - before;
    print(`${runs} runs with five processes`, `${(grown / 1000).toFixed(0)} KB left`);
    if (existsSync('scenarios/packages/node_modules')) await express(runs);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A whole seed of a service with two instances. */
async function express(runs: number): Promise<void> {
  const loading = await loadScenario(resolve('scenarios/packages/express/counters.yaml'));
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  const { scenario, catalogue } = loading.loaded;
  const repeat = async (count: number) => {
    for (let seed = 1; seed <= count; seed++) await runGuarded(scenario, String(seed), catalogue);
  };
  await repeat(20);
  const [before, start] = [heapBytes(), process.cpuUsage()];
  await repeat(runs);
  const { user, system } = process.cpuUsage(start);
  const left = `${((heapBytes() - before) / 1000).toFixed(0)} KB left`;
  print(
    'a seed of two Express servers',
    `${((user + system) / 1000 / runs).toFixed(1)} ms CPU`,
    `${left} by ${runs}`,
  );
}

/** Time and memory. */
async function startOf(start: Awaited<ReturnType<typeof loadProgram>>['start']): Promise<[string, string]> {
  const count = 100;
  let figures: [string, string] = ['', ''];
  await runFor(
    10_000,
    1,
    (host) => {
      const kept: unknown[] = [];
      for (let i = 0; i < count; i += 1) start(host as unknown as ProcessHost, surroundings);
      const before = heapBytes();
      const startMs = performance.now();
      for (let i = 0; i < count; i += 1) kept.push(start(host as unknown as ProcessHost, surroundings));
      const ms = (performance.now() - startMs) / count;
      const bytes = (heapBytes() - before) / kept.length;
      figures = [`${ms.toFixed(3)} ms`, `${(bytes / 1000).toFixed(0)} KB`];
    },
    () => 0,
  );
  return figures;
}

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function heapBytes(): number {
  collect();
  collect();
  return process.memoryUsage().heapUsed;
}

const print = (subject: string, ...figures: readonly string[]): void =>
  console.log(`${subject.padEnd(34)}${figures.map((figure) => figure.padStart(12)).join('  ')}`);
