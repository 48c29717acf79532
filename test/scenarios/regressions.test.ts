/** Regression tests survive edits: additional random choices and log events of a program change nothing else. */

import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../protocols/host.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { type Protocol, simulate } from '../../sim/engine/index.ts';
import { systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { findScenarios } from '../../sim/sweep/load/scenario-files.ts';
import { logged } from '../determinism/runs.ts';
import { loadScenario } from '../load.ts';

const folder = fileURLToPath(new URL('../../scenarios/regressions', import.meta.url));
const { files } = await findScenarios([folder]);
const all = await Promise.all(
  files.map(async (file) => {
    const loading = await loadScenario(file);
    if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
    return loading.loaded;
  }),
);
/** Those of protocols that keep their bug on purpose. */
const kept = all.filter(({ scenario }) => scenario.expect.verdict === 'failed');
/** A pinned seed is only the first one to try: a change of a draw label makes it an ordinary one. */
const seedsMax = 2000;

/** A host whose handlers draw and log before they do anything. */
function chatty(host: Host<never>): Host<never> {
  const note = (what: string) => {
    host.random.below(1000, 'something new');
    host.log('something new', { what, drawn: host.random.chance([1, 3], 'something else') });
  };
  note('boot');
  return new Proxy(host, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target);
      if (name !== 'on') return typeof value === 'function' ? value.bind(target) : value;
      return (kind: string, handler: (...words: unknown[]) => unknown) =>
        (value as (...words: unknown[]) => unknown).call(target, kind, (...words: unknown[]) => {
          note(kind);
          return handler(...words);
        });
    },
  });
}

/** The protocol after an edit that is unrelated to the bug. */
function edited(protocol: Protocol): Protocol {
  const wrapped = (program: AnyProgram): AnyProgram =>
    ((host: Host<never>) => program(chatty(host) as never)) as never;
  const roles = Object.entries(protocol.roles).map(([name, role]) => {
    return [name, { ...role, program: (options: never) => wrapped(role.program(options)) }];
  });
  return { ...protocol, roles: Object.fromEntries(roles) };
}

const outcomeWith = async ({ scenario }: Loaded, seed: string, change: (protocol: Protocol) => Protocol) => {
  const protocol = systemName(scenario.machines);
  const protocols = new Map(catalogue.protocols).set(protocol, change(catalogue.protocols.get(protocol)!));
  return simulate(scenario, seed, { ...catalogue, protocols }, await makePump({}), { record: 'full' });
};

async function failingSeed(loaded: Loaded): Promise<string | undefined> {
  const others = Array.from({ length: seedsMax }, (_, index) => String(index + 1));
  for (const seed of [...loaded.scenario.seeds, ...others]) {
    const { violations } = await outcomeWith(loaded, seed, (protocol) => protocol);
    if (violations[0]?.check === loaded.scenario.regression) return seed;
  }
  return undefined;
}

test('there are regression tests of known bugs', () => {
  expect(kept.length).toBeGreaterThanOrEqual(3);
});

test.each(kept)(
  '$name still fails after an edit that draws and logs more at every step',
  async (loaded) => {
    const seed = await failingSeed(loaded);
    expect(seed).toBeDefined();
    const outcome = await outcomeWith(loaded, seed!, edited);
    expect(logged(outcome).map(({ name }) => name)).toContain('something new');
    expect(outcome.violations[0]?.check).toBe(loaded.scenario.regression);
  },
  60_000,
);
