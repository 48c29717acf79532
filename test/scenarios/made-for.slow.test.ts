/** `Check.protocols` must agree with what the checks read, what the protocols expose, and how the scenarios use them. */
import { expect, test } from 'vitest';
import { defaultsOf } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { type Check, parseScenario } from '../../sim/engine/index.ts';
import { protocolsOf } from '../../sim/engine/scenario/machines/spec.ts';
import { builtInScenarios } from '../../sim/sweep/load/scenario-files.ts';
import { play, seconds } from '../engine/world/fixture.ts';
import { loadScenario } from '../load.ts';
import { serversOf } from '../protocols/lab.ts';

const checks = [...catalogue.checks.values()];
const correct = [...catalogue.protocols.values()].filter(({ name }) => !name.startsWith('zoo/'));

/** The kinds of views that skerry's own machines expose, whatever the protocol is. */
const ofAnyProtocol = ['lock-holder', 'caller', 'operator', 'open-requests'].map((name) =>
  Symbol.for(`skerry.view.${name}`),
);

/** The marks that a check looks for in the state of a machine, in its mounts, and in its parts. */
function marksReadBy(check: Check): Set<symbol> {
  const marks = new Set<symbol>();
  if (!('start' in check)) return marks;
  const spy = (depth: number): object =>
    new Proxy(
      { mount: undefined },
      {
        get: (_, key) =>
          typeof key === 'symbol' ? void marks.add(key) : depth > 0 ? spy(depth - 1) : undefined,
      },
    );
  const exposed = { seq: 0, atUs: 0, host: 'n1', incarnation: 1, up: true, state: spy(1) };
  const state = check.facts ? check.facts.reader.start()([], exposed) : exposed.state;
  check.start(defaultsOf(check.options ?? {})).observe({ ...exposed, state });
  return marks;
}

/** The marks that the servers of a protocol expose in their first seconds. */
async function marksOf(protocol: Protocol): Promise<Set<symbol>> {
  const counts = Object.fromEntries(Object.entries(protocol.roles).map(([role, { count }]) => [role, count]));
  const servers = serversOf(protocol, defaultsOf(protocol.options), counts);
  const world = await play({ servers, limits: { virtualUs: 2 * seconds } });
  const states = world.machines.map((machine) => machine.state() ?? {});
  const views = [...states, ...states.flatMap(Object.values)];
  return new Set(views.flatMap((view) => Object.getOwnPropertySymbols(view ?? {})));
}

test('a check names protocols exactly if it reads the views of built-in servers', () => {
  const readsServers = (check: Check) =>
    [...marksReadBy(check)].some((mark) => !ofAnyProtocol.includes(mark));
  const wrong = checks.filter((check) => readsServers(check) !== (check.protocols !== undefined));
  expect(wrong.map(({ name }) => name)).toEqual([]);
});

test('those protocols exist', () => {
  const named = new Set(checks.flatMap(({ protocols = [] }) => protocols));
  expect(correct.map(({ name }) => name)).toEqual(expect.arrayContaining([...named]));
});

test.each(correct)('$name exposes a view that each of its checks reads', async (protocol) => {
  const marks = await marksOf(protocol);
  const own = checks.filter(({ protocols }) => protocols?.includes(protocol.name));
  const blind = own.filter((check) => ![...marksReadBy(check)].some((mark) => marks.has(mark)));
  expect(blind.map(({ name }) => name)).toEqual([]);
});

/** A known-bad variant keeps the guarantee of the protocol that it is made from. */
function originalsOf(name: string): string[] {
  const { guarantee } = catalogue.protocols.get(name) ?? {};
  return name.startsWith('zoo/')
    ? correct.filter((other) => other.guarantee === guarantee).map((other) => other.name)
    : [name];
}

test('the checks of each built-in scenario fit its protocol', async () => {
  const misfits: string[] = [];
  for (const { name, file } of await builtInScenarios()) {
    if (/^(programs|packages)\//.test(name)) continue;
    const loading = await loadScenario(file);
    if (!loading.ok) throw new Error(`${name}: ${loading.problems[0]?.message}`);
    const { machines, checks: applied } = loading.loaded.scenario;
    const used = protocolsOf(machines).flatMap(originalsOf);
    for (const check of applied) {
      const { protocols } = catalogue.checks.get(check.name) ?? {};
      if (protocols?.some((protocol) => used.includes(protocol)) === false)
        misfits.push(`${name}: ${check.name}`);
    }
  }
  expect(misfits).toEqual([]);
});

test('a misspelt check is completed to one of them only for a built-in protocol', () => {
  const protocols = new Map(catalogue.protocols).set('mine', { ...catalogue.protocols.get('raft')! });
  const suggestionFor = (protocol: string) => {
    const text = `schema: 1\nname: x\nprotocol: ${protocol}\nchecks: [entries-stai]`;
    const parsed = parseScenario(text, { file: 'x.yaml', catalogue: { ...catalogue, protocols } });
    return parsed.ok
      ? []
      : parsed.problems.map(({ code, hint }) => [code, hint?.includes('entries-stay') ?? false]);
  };
  expect([suggestionFor('raft'), suggestionFor('mine')]).toEqual([
    [['unknown-name', true]],
    [['unknown-name', false]],
  ]);
});
