/** How seeds draw the kinds of faults, their frequency and their length. */

import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../../scenarios/catalogue.ts';
import { parseScenario, readScenario, type Scenario, writeScenario } from '../../../../sim/engine/index.ts';
import { buildRun } from '../../../../sim/engine/run/build.ts';
import { withSettings } from '../../../../sim/engine/run/settings/chosen.ts';
import { isOpen } from '../../../../sim/engine/scenario/open.ts';
import { outcomeOf } from '../../../determinism/runs.ts';
import { loadScenario } from '../../../load.ts';
import { drawnBy } from '../../../profiles.ts';

function scenarioOf(lines: string): Scenario {
  const text = `schema: 1\nname: swarm\nprotocol: election\nduration: 1s\nrecovery: 1s\n${lines}`;
  const parsed = parseScenario(text, { file: 'swarm.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

const kinds = ['partition', 'packet', 'kill', 'pause', 'clock'] as const;
const given = `faults: [${kinds}], every: 100ms, lasts: { dist: uniform, min: 40ms, max: 80ms }`;
const swarm = scenarioOf(`nemesis: { ${given}, swarm: true }`);
const seeds = Array.from({ length: 200 }, (_, index) => String(index + 1));

const settingsFor = (scenario: Scenario, seed: string) => drawnBy(scenario, seed, catalogue).settings;
const nemesesOf = (scenario: Scenario) =>
  seeds.map((seed) => withSettings(scenario, settingsFor(scenario, seed)).nemesis!);
const drawnPaths = (scenario: Scenario, suffix = '') =>
  [...new Set(seeds.flatMap((seed) => settingsFor(scenario, seed + suffix).map(({ path }) => path)))].sort();
const variedPaths = ({ varied = [] }: Scenario) =>
  varied.map(({ path }) => path).filter((path) => path.startsWith('nemesis.') && path !== 'nemesis.targets');
const allThree = ['nemesis.every', 'nemesis.faults', 'nemesis.lasts'];

describe('with swarm: true', () => {
  test('seeds omit some kinds of faults, but never all', () => {
    const used = nemesesOf(swarm).map(({ faults }) =>
      faults.filter(({ weight }) => weight > 0).map(({ kind }) => kind),
    );
    expect(new Set(used.map(String)).size).toBeGreaterThan(20);
    expect(used).not.toContainEqual([]);
    for (const kind of kinds) {
      const count = used.filter((list) => list.includes(kind)).length;
      expect(count, kind).toBeGreaterThan(70);
      expect(count, kind).toBeLessThan(140);
    }
  });

  test('strategies may still cause the kinds that a seed omits', () => {
    for (const seed of seeds.slice(0, 10)) {
      const { nemesis, world } = buildRun(drawnBy(swarm, seed, catalogue), catalogue, {});
      expect(kinds.filter((kind) => nemesis!.permissions.allows(kind))).toEqual(kinds);
      expect(nemesis!.permissions.allows('disk')).toBe(false);
      world.release();
    }
  });

  test('seeds scale the times of the file', () => {
    const distinct = (key: 'every' | 'lasts') =>
      new Set(nemesesOf(swarm).map((spec) => JSON.stringify(spec[key])));
    const parsed = (key: 'every' | 'lasts', values: string[]) =>
      new Set(
        values.map((value) => JSON.stringify(scenarioOf(`nemesis: { ${key}: ${value} }`).nemesis![key])),
      );
    expect(distinct('every')).toEqual(parsed('every', ['25ms', '50ms', '100ms', '200ms', '400ms']));
    const lengths = [10, 20, 40, 80].map((ms) => `{ dist: uniform, min: ${ms}ms, max: ${2 * ms}ms }`);
    expect(distinct('lasts')).toEqual(parsed('lasts', lengths));
  });

  test('times that the file leaves out are open, as they are without it', () => {
    const scenario = scenarioOf('nemesis: { swarm: true, lasts: 50ms }');
    expect(isOpen(scenario, 'nemesis.every')).toBe(true);
    expect(isOpen(scenario, 'nemesis.lasts')).toBe(false);
  });

  test('values under vary take the place of the drawn ones', () => {
    const scenario = scenarioOf(`nemesis: { ${given}, swarm: true }\nvary: { nemesis.every: [7ms] }`);
    const settings = seeds.flatMap((seed) => settingsFor(scenario, seed));
    const values = settings.filter(({ path }) => path === 'nemesis.every').map(({ value }) => value);
    expect(new Set(values)).toEqual(new Set(['7ms']));
  });

  test('a run reports its faults like any other setting, and these settings alone repeat it', async () => {
    const seed = seeds.find((candidate) =>
      allThree.every((path) => settingsFor(swarm, candidate).some((setting) => setting.path === path)),
    )!;
    const { drawn, record, fingerprint } = await outcomeOf(swarm, seed, { record: 'full' });
    expect(Object.keys(drawn!)).toEqual(expect.arrayContaining(allThree));
    expect((await outcomeOf(withSettings(swarm, record!.settings), seed)).fingerprint).toBe(fingerprint);
  });

  test('a run that keeps the defaults of open settings still draws what the file asks for', () => {
    const scenario = scenarioOf(`nemesis: { ${given}, swarm: true }\nvary: { clocks.skew: [1s] }`);
    expect(drawnPaths(scenario)).toContain('disk.sync');
    expect(drawnPaths(scenario, '+fault-free')).toEqual(['clocks.skew', ...allThree]);
  });
});

test.each([
  [`nemesis: { ${given} }`, []],
  ['nemesis: { swarm: false }', []],
  ['nemesis: { faults: [kill] }', allThree],
  ['nemesis: { every: 1s }', ['nemesis.faults', 'nemesis.lasts']],
  ['nemesis: { swarm: true }', allThree],
  ['nemesis: { swarm: true, every: 1s }', allThree],
  [`nemesis: { ${given}, swarm: true }`, allThree],
  ['nemesis: { faults: [kill] }\nvary: { nemesis.faults: [[pause]] }', allThree],
])('%j varies %j, also after it was written to a file', (lines, paths) => {
  const scenario = scenarioOf(lines);
  expect(variedPaths(scenario).sort()).toEqual(paths);
  const read = readScenario(writeScenario(scenario, catalogue), { file: 'swarm.yaml', catalogue });
  expect(read).toEqual({ ok: true, scenario });
});

test('seeds draw nothing for a service, except what the file asks for', async () => {
  const pathsWith = async (set: string[]) => {
    const loading = await loadScenario('scenarios/programs/notes.yaml', {
      set: ['machines.api.disk=shared', ...set],
    });
    if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
    const { scenario, catalogue } = loading.loaded;
    const settings = seeds.flatMap((seed) => drawnBy(scenario, seed, catalogue).settings);
    // The choices of Linux are drawn for any program.
    return [...new Set(settings.flatMap(({ path }) => (path.startsWith('linux.') ? [] : path)))].sort();
  };
  expect(await pathsWith([])).toEqual([]);
  expect(await pathsWith(['nemesis.swarm=true', 'vary={ clocks.skew: [1s] }'])).toEqual([
    'clocks.skew',
    ...allThree,
  ]);
});
