/** Failure files survive edits: additional random choices and log events of a program change nothing else. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { AnyProgram, Host } from '../../protocols/host.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { makePump } from '../../sim/guards/pump.ts';
import { type Protocol, simulate } from '../../sim/index.ts';
import { readFailure } from '../../sim/runner/failure-file.ts';
import { type Loaded, loadScenario } from '../../sim/runner/load.ts';
import { findScenarios } from '../../sim/runner/scenario-files.ts';
import { logged } from '../determinism/runs.ts';

const folder = fileURLToPath(new URL('../../scenarios/regressions', import.meta.url));
const { files } = await findScenarios([folder]);
const kept = await Promise.all(
  files
    .filter((file) => file.endsWith('.json'))
    .map(async (file) => {
      const loading = await loadScenario(file);
      if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
      return [loading.loaded.name, loading.loaded, file] as const;
    }),
);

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

const outcomeWith = async ({ scenario }: Loaded, change: (protocol: Protocol) => Protocol) => {
  const { protocol } = scenario;
  const protocols = new Map(catalogue.protocols).set(protocol, change(catalogue.protocols.get(protocol)!));
  return simulate(scenario, scenario.seeds[0]!, { ...catalogue, protocols }, await makePump({}), {
    record: 'full',
  });
};

test('there are regressions', () => {
  expect(kept.length).toBeGreaterThanOrEqual(3);
});

describe.each(kept)('%s', (_, loaded, file) => {
  test('violates the same check, as expected', async () => {
    const { shrunk } = await readFailure(file);
    const outcome = await outcomeWith(loaded, (protocol) => protocol);
    expect(loaded.scenario.expect).toEqual({ verdict: 'failed', by: shrunk!.check });
    expect(outcome.violations[0]?.check).toBe(shrunk!.check);
  });

  test('violates the same check after an edit that draws and logs more at every boot and message', async () => {
    const outcome = await outcomeWith(loaded, edited);
    const notes = logged(outcome).filter(({ name }) => name === 'something new').length;
    expect(notes).toBeGreaterThan(0);
    expect(outcome.violations[0]?.check).toBe((loaded.scenario.expect as { by?: string }).by);
  });
});
