import { describe, expect, it } from 'vitest';
import { kvClients } from '../../../protocols/clients.ts';
import { createCatalogue, lookUp, withModule } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import type { Check } from '../../../sim/engine/scenario/catalogue/content.ts';
import type { Module } from '../../../sim/engine/scenario/catalogue/module.ts';
import type { Workload } from '../../../sim/engine/scenario/catalogue/workload.ts';
import { editDistance, hintFor, nearest, readScenario } from '../../../sim/engine/scenario/index.ts';
import { isModulePath, splitModulePath } from '../../../sim/engine/scenario/module-path.ts';
import { catalogue, parse } from './fixture.ts';

const check: Check = { name: 'x', about: '', kind: 'always', start: () => ({ observe: () => undefined }) };
const workload: Workload = {
  name: 'w',
  about: '',
  needs: kvClients,
  options: {},
  checks: [],
  handlers: () => ({}),
  async generate() {},
};
const redlock = catalogue.protocols.get('locks/redlock')!;

describe('a catalogue', () => {
  it('finds an entry by its name, and hints at similar names', () => {
    expect(lookUp(catalogue.protocols, 'paxos').found?.name).toBe('paxos');
    expect(lookUp(catalogue.checks, 'progres')).toEqual({
      found: undefined,
      hint: 'did you mean "progress"?',
    });
    expect(lookUp(catalogue.models, 'toString')).toEqual({
      found: undefined,
      hint: 'expected register',
    });
    expect(lookUp(new Map(), 'x')).toEqual({ found: undefined });
  });

  it('combines modules', () => {
    const { protocols, checks } = createCatalogue({ protocols: [redlock] }, {}, { checks: [check] });
    expect([[...protocols.keys()], [...checks.keys()]]).toEqual([['locks/redlock'], ['x']]);
  });

  const rate = { type: 'flag', default: true, about: '' } as const;
  it.each<[string, Module, RegExp]>([
    ['two entries with one name', { checks: [check, check] }, /"x"/],
    ['a workload with an unknown check', { workloads: [{ ...workload, checks: ['y'] }] }, /"w".*"y"/],
    ['a workload with an unknown model', { workloads: [{ ...workload, model: 'm' }] }, /"w".*"m"/],
    [
      'an option named like a key of the workload section',
      { workloads: [{ ...workload, options: { rate } }] },
      /"w".*"rate"/,
    ],
  ])('rejects %s', (_, module, names) => expect(() => createCatalogue(module)).toThrow(names));
});

describe("a user's module", () => {
  const custom = { ...redlock, name: 'mine', options: {} };
  const added = (name: string, exports: unknown) => {
    const merged = withModule(catalogue, name, exports);
    if (!merged.ok) throw new Error(merged.message);
    return merged.catalogue;
  };

  it('adds its protocol under its path, and its checks and workloads', () => {
    const merged = added('./mine.ts', { protocol: custom, checks: [check], workloads: [workload] });
    expect(merged.protocols.get('./mine.ts')).toBe(custom);
    expect([...merged.protocols.keys()]).toContain('locks/redlock');
    expect(merged.checks.get('x')).toBe(check);
    expect(merged.workloads.get('w')).toBe(workload);
    expect(catalogue.checks.has('x')).toBe(false);
  });

  it('may have options that are text, and need not state a guarantee', () => {
    const { guarantee: _, ...rest } = custom;
    const options = { region: { type: 'text', default: 'eu', pattern: '^[a-z]+$', about: '' } };
    const withText = added('./mine.ts', { protocol: { ...rest, options } });
    const read = (region: string) =>
      readScenario(
        { schema: 1, name: 'a', protocol: './mine.ts', options: { region } },
        { file: '', catalogue: withText },
      );
    expect(read('us')).toMatchObject({ scenario: { options: { region: 'us' } } });
    expect(read('US')).toMatchObject({ problems: [{ path: 'options.region', code: 'invalid-value' }] });
  });

  it('may replace a built-in entry', () => {
    const progress = { ...check, name: 'progress' };
    expect(added('./mine.ts', { default: custom, checks: [progress] }).checks.get('progress')).toBe(progress);
  });

  it('may export several protocols, like the built-in families', () => {
    const other = { ...custom, name: 'other' };
    const family = { protocols: [custom, other] };
    expect(added('./mine.ts#other', family).protocols.get('./mine.ts#other')).toBe(other);
    expect(added('./mine.ts', { protocols: [custom] }).protocols.get('./mine.ts')).toBe(custom);
    expect(
      added('./mine.ts#other', { default: custom, protocols: [other] }).protocols.get('./mine.ts#other'),
    ).toBe(other);
    for (const name of ['./mine.ts', './mine.ts#third']) {
      const merged = withModule(catalogue, name, family);
      expect(merged.ok || merged.message).toMatch(/\.\/mine\.ts#mine or \.\/mine\.ts#other$/);
    }
  });

  it.each<[string, unknown, RegExp]>([
    ['no protocol', undefined, /protocol/],
    ['a protocol without a description', { protocol: { name: 'x' } }, /"x".*"about"/],
    ['a protocol without clients', { protocol: { ...custom, clients: 1 } }, /"mine".*"clients"/],
    ['a protocol without roles', { protocol: { ...custom, roles: {} } }, /"mine".*role/],
    [
      'a role without a program',
      { protocol: { ...custom, roles: { a: { prefix: 'n', count: 1 } } } },
      /"a".*"program"/,
    ],
    ['an option without a type', { protocol: { ...custom, options: { a: 1 } } }, /"mine".*"a"/],
    ['checks that are no list', { protocol: custom, checks: 1 }, /"checks"/],
    ['a check without a function', { protocol: custom, checks: [{ ...check, start: 1 }] }, /"x".*"start"/],
    [
      'a workload with an unknown check',
      { protocol: custom, workloads: [{ ...workload, checks: ['y'] }] },
      /"w".*"y"/,
    ],
    [
      'a workload that names its client by a string',
      { protocol: custom, workloads: [{ ...workload, needs: 'kv' }] },
      /"w".*string.*"needs".*clientKind/,
    ],
  ])('is rejected with %s', (_, exports, names) => {
    const merged = withModule(catalogue, './m.ts', exports);
    expect(merged.ok || merged.message).toMatch(names);
  });

  it('is named by a path', () => {
    const paths = ['./a.ts', '../a', '/a/b.js', 'x.mjs', 'file:///x', './a.ts#b', 'x.ts#b'];
    expect(paths.filter((path) => !isModulePath(path))).toEqual([]);
    expect(['raft', 'locks/redlock', 'a.b'].filter(isModulePath)).toEqual([]);
    expect(splitModulePath('./c#/a.ts#b')).toEqual({ path: './c#/a.ts', protocol: 'b' });
    expect(splitModulePath('./c#/a.ts')).toEqual({ path: './c#/a.ts' });
  });

  it('serves a scenario once it is in the catalogue', () => {
    const text = 'schema: 1\nname: own\nprotocol: ./mine.ts\n';
    expect(parse(text).ok).toBe(false);
    expect(parse(text, [], added('./mine.ts', { protocol: custom })).ok).toBe(true);
  });
});

describe('suggestions', () => {
  it.each([
    ['', '', 0],
    ['kitten', 'sitting', 3],
    ['ab', 'ba', 1],
    ['latnecy', 'latency', 1],
    ['', 'abc', 3],
  ])('%s and %s differ in %d edits', (a, b, distance) => {
    expect(editDistance(a, b)).toBe(distance);
    expect(editDistance(b, a)).toBe(distance);
  });

  it('are the most similar name', () => {
    expect(nearest('los', ['loss', 'lose'])).toBe('loss');
    expect(nearest('Latency', ['latency'])).toBe('latency');
    expect(nearest('bandwidth', ['partition', 'packet'])).toBeUndefined();
  });

  it('list the valid names if none is similar, up to a limit', () => {
    expect(hintFor('x', ['alpha', 'beta', 'gamma'])).toBe('expected alpha, beta or gamma');
    const many = Array.from({ length: 30 }, (_, index) => `name-${index}`);
    expect(hintFor('x', many)).toMatch(/^expected name-0, .*, name-19 or 10 others$/);
  });
});
