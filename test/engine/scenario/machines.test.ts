/** The kinds of machines, and what follows from them. */
import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { readScenario, writeScenario } from '../../../sim/engine/index.ts';
import { systemKindOf } from '../../../sim/engine/scenario/kind.ts';
import { runsProcesses, shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { systemOf } from '../../../sim/engine/scenario/machines/system.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../load.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { check } from '../../results.ts';

test('the key protocol is the short form of one entry, and is written back as such', () => {
  const parsed = readScenario({ schema: 1, name: 'short', protocol: 'raft' }, { file: '', catalogue });
  expect(parsed.ok && parsed.scenario.machines).toEqual({
    '': { kind: 'protocol', protocol: 'raft', options: {} },
  });
  expect(parsed.ok && writeScenario(parsed.scenario, catalogue)).toMatchObject({ protocol: 'raft' });
});

test('entries of all kinds are read with their kind, and survive being written', async () => {
  const machines = {
    api: `${projectOf({ 'api.js': '' })}/api.js`,
    locks: { protocol: 'locks/raft' },
    lb: { balancer: 'http://api:80' },
    mail: { routes: { 'POST /send': {} } },
  };
  const { loaded } = await loadInput({ machines }, {});
  const { scenario } = loaded;
  expect(Object.values(scenario.machines).map(({ kind }) => kind)).toEqual([
    'program',
    'protocol',
    'balancer',
    'mock',
  ]);
  expect([systemKindOf(scenario).isCluster, runsProcesses(scenario.machines)]).toEqual([false, true]);
  const written = writeScenario(scenario, loaded.catalogue);
  expect(readScenario(written, { file: '', catalogue: loaded.catalogue })).toEqual({ ok: true, scenario });
});

test('the description of a system names each copy of a program', async () => {
  const run = `${projectOf({ 'node.js': '' })}/node.js`;
  const { loaded } = await loadInput({ machines: { node: { run, count: 2 }, proxy: run } }, {});
  expect(systemOf(loaded.scenario, loaded.catalogue).about).toContain('node1, node2, proxy');
});

test('a program for Maelstrom is a cluster, but runs processes', () => {
  const machines = shortForm('./node.js#maelstrom');
  expect([systemKindOf({ machines }).isCluster, runsProcesses(machines)]).toEqual([true, true]);
});

test('a protocol that is the only entry gets the defaults and the search of the short form', async () => {
  const scenario: ScenarioValue = { machines: { store: { protocol: 'raft' } } };
  const { verdict, outcomes } = await check(scenario, { seeds: 10, twice: false });
  expect(verdict).toBe('passed');
  expect(outcomes.map(({ seed }) => seed.split('+')[1])).toEqual(
    expect.arrayContaining(['messages', 'quorums']),
  );
  expect(outcomes.flatMap(({ drawn }) => Object.keys(drawn ?? {}))).toContain('workload.clients');
});
