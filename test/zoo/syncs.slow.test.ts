/**
 * Deleting any call that makes data durable breaks something. Each variant is compiled from a copy of the protocols'
 * source code in which one line of the journal or the atomic file is missing.
 */

import { readFileSync } from 'node:fs';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { AtomicFile } from '../../protocols/building-blocks/atomic-file.ts';
import type { Journal } from '../../protocols/building-blocks/journal.ts';
import type { Host } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { Choices, simulate, World } from '../../sim/engine/index.ts';
import { systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import { loadModule } from '../../sim/sandbox/modules/modules.ts';
import { spec } from '../contract/simulated.ts';
import { root } from '../determinism/runs.ts';
import { correct, seedsTo } from './zoo.ts';

const blocks = 'building-blocks';
type File = 'journal.ts' | 'atomic-file.ts';

interface SyncLine {
  readonly file: File;
  /** Counts from 0. */
  readonly at: number;
  /** `AtomicFile.read: sync`. */
  readonly name: string;
}

const syncLines = [...syncLinesOf('journal.ts'), ...syncLinesOf('atomic-file.ts')];

/** Breaks Raft in this scenario. */
const needed: Readonly<Record<string, string>> = {
  'Journal.#store: sync': 'raft/overthrow',
  'Journal.#store: syncNames': 'raft/overthrow',
  'AtomicFile.#replace: sync': 'raft/overthrow',
  'AtomicFile.#replace: syncNames': 'raft/overthrow',
};
/** Matters when a process crashes, restarts with the files it wrote, and then the power fails. */
const neededAfterDeath = ['Journal.open: sync', 'Journal.open: syncNames', 'AtomicFile.read: syncNames'];
/**
 * Matters on disks that keep later writes and lose earlier ones, and for journals that are rewritten. Tested by
 * `test/protocols/building-blocks/journal.test.ts` and `test/protocols/building-blocks/compacted-journal.test.ts`.
 */
const neededElsewhere = ['Journal.#cut: sync', 'Journal.rename: syncNames'];

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skerry-syncs-'));
});
afterAll(() => rm(folder, { recursive: true }));

test('the list below contains every call that makes data durable', () => {
  const names = [...Object.keys(needed), ...neededAfterDeath, ...neededElsewhere];
  expect(syncLines.map(({ name }) => name).sort()).toEqual(names.sort());
});

test.each(Object.entries(needed))('without %s, %s breaks', async (name, scenarioName) => {
  const { raft } = (await protocolsWithout(name, 'raft/index.ts')) as { raft: Protocol };
  const { scenario } = correct.find(({ name }) => name === scenarioName)!;
  const content = {
    ...catalogue,
    protocols: new Map(catalogue.protocols).set(systemName(scenario.machines), raft),
  };
  for (const seed of seedsTo(100)) {
    const { violations } = await simulate(scenario, seed, content, await makePump());
    if (violations.length === 0) continue;
    expect(['election-safety', 'leader-completeness', 'entries-stay']).toContain(violations[0]!.check);
    return;
  }
  expect.fail('100 seeds did not break');
});

describe('data that a process found after a crash survives a power failure', () => {
  const life: Readonly<Record<File, (module: object, host: Host) => Promise<Life>>> = {
    'journal.ts': async (module, { disk }) => {
      const { journal, records } = await (module as { Journal: typeof Journal }).Journal.open(disk, 'log');
      const begin = () => {
        journal.append(new Uint8Array(8));
        void journal.sync();
      };
      return { found: records.length > 0, begin };
    },
    'atomic-file.ts': async (module, { disk }) => {
      const cell = new (module as { AtomicFile: typeof AtomicFile }).AtomicFile(disk, 'vote');
      return { found: (await cell.read()) !== null, begin: () => void cell.write(new Uint8Array(8)) };
    },
  };

  test.each(['journal.ts', 'atomic-file.ts'] as const)('%s as it ships', async (file) => {
    const { exports } = await loadModule(join(root, 'protocols', blocks, file));
    for (const seed of seedsTo(200)) expect(await livesOf(seed, exports, life[file])).not.toBe('forgot');
  });

  test.each(neededAfterDeath)('not without %s', async (name) => {
    const { file } = syncLines.find((line) => line.name === name)!;
    const module = await protocolsWithout(name, join(blocks, file));
    const ends: unknown[] = [];
    for (const seed of seedsTo(200)) ends.push(await livesOf(seed, module, life[file]));
    expect(ends).toContain('forgot');
  });
});

interface Life {
  readonly found: boolean;
  /** Starts a write and does not wait for it. */
  begin(): void;
}

/** Three boots on one disk: the first crashes while it writes, the second after it has read the result. */
async function livesOf<M>(seed: string, module: M, live: (module: M, host: Host) => Promise<Life>) {
  const found: boolean[] = [];
  const program = async (host: Host) => {
    const lived = await live(module, host);
    found.push(lived.found);
    if (found.length === 1) {
      lived.begin();
      host.clock.after(host.random.below(6000, 'death') / 1000, () => end('keep'));
    } else if (found.length === 2) end('lose-unsynced');
    else world.loop.stop();
  };
  const world = World.build(spec, [{ id: 'n1', program, role: 'server' }], new Choices(seed));
  const end = (storage: 'keep' | 'lose-unsynced') => {
    const machine = world.machine('n1');
    machine.kill(storage);
    world.restart(machine);
  };
  await world.run(await makePump());
  expect(found).toHaveLength(3);
  return found[1] && !found[2] ? 'forgot' : 'remembered';
}

/** A protocol module, compiled without one of its lines. */
async function protocolsWithout(name: string, path: string): Promise<Readonly<Record<string, unknown>>> {
  const { file, at } = syncLines.find((line) => line.name === name)!;
  const copy = await mkdtemp(join(folder, 'protocols-'));
  await cp(join(root, 'protocols'), copy, { recursive: true });
  await writeFile(join(copy, blocks, file), linesOf(file).toSpliced(at, 1).join('\n'));
  return (await loadModule(join(copy, path))).exports;
}

function syncLinesOf(file: File): SyncLine[] {
  const className = file === 'journal.ts' ? 'Journal' : 'AtomicFile';
  const found: SyncLine[] = [];
  let method = '';
  for (const [at, line] of linesOf(file).entries()) {
    method = /^ {2}(?:static )?(?:async )?(#?\w+)\(/.exec(line)?.[1] ?? method;
    const call = /^\s+await .*disk\.(sync|syncNames)\(/.exec(line)?.[1];
    if (call !== undefined) found.push({ file, at, name: `${className}.${method}: ${call}` });
  }
  return found;
}

function linesOf(file: File): string[] {
  return readFileSync(join(root, 'protocols', blocks, file), 'utf8').split('\n');
}
