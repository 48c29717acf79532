import { parse } from 'acorn';
import { describe, expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { features } from './catalogue/features.ts';
import { sharedGuards } from './catalogue/guards.ts';
import { library } from './catalogue/library.ts';
import { noises } from './catalogue/noise.ts';
import { draw, everyGuard, everyPair } from './draw.ts';
import { mentions, programOf } from './program.ts';
import { scenarioOf } from './scenario.ts';
import { select } from './selection.ts';
import { flawsOf, labelOf, nameOf, parseSpec, UsageError } from './spec.ts';

const seeds = Array.from({ length: 300 }, (_, index) => index + 1);
const drawn = seeds.map(draw);

describe('drawing', () => {
  test('a seed always gives the same service, and other seeds give others', () => {
    expect(seeds.slice(0, 20).map(draw)).toEqual(drawn.slice(0, 20));
    expect(new Set(drawn.map(nameOf)).size).toBeGreaterThan(270);
  });

  test('an even seed gives a service without a flaw, and an odd seed one with exactly one', () => {
    const flaws = drawn.map(
      ({ parts, deployments }) => parts.flatMap((part) => flawsOf(part, deployments)).length,
    );
    expect(flaws).toEqual(seeds.map((seed) => seed % 2));
  });

  test('a few hundred seeds reach every feature and every kind of noise', () => {
    const reached = new Set(
      drawn.flatMap(({ parts, noise }) => [...parts.map(({ feature }) => feature), ...noise]),
    );
    expect([...Object.keys(features), ...Object.keys(noises)].filter((name) => !reached.has(name))).toEqual(
      [],
    );
  });

  test('the selection "guards" has every guard', () => {
    const guardsIn = (specs: typeof drawn) => new Set(specs.map(({ parts }) => parts[0]!.guard));
    expect(guardsIn(everyGuard())).toEqual(guardsIn(everyPair()));
    expect([...guardsIn(everyGuard())]).toEqual(expect.arrayContaining(Object.keys(sharedGuards)));
  });

  test('a command line selects ranges, seeds and specs, each service once', () => {
    const names = [...drawn.slice(0, 3).map(nameOf), 'likes:none'];
    expect(select(['1..3', '2', 'likes:none']).map(nameOf)).toEqual(names);
    expect(() => select(['3..1'])).toThrow(UsageError);
  });
});

describe('specs', () => {
  test('the name of a drawn service is valid, and stands for the same service', () => {
    for (const spec of drawn) {
      const parsed = parseSpec(nameOf(spec));
      expect([nameOf(parsed), labelOf(parsed).defect]).toEqual([nameOf(spec), labelOf(spec).defect]);
    }
  });

  test('the order of entries does not change the name', () => {
    expect(nameOf(parseSpec('seat:none,likes:row-lock+etag+duration@replicas@crashes'))).toBe(
      'likes:row-lock,seat:none+duration+etag@crashes@replicas',
    );
  });

  test.each([
    ['an unknown feature', 'dislikes:none', 'dislikes'],
    ['unknown noise', 'likes:none+static', 'static'],
    ['an unknown deployment', 'likes:none@moon', 'moon'],
    ['a guard that cannot undo a call', 'payment:version-retry', 'version-retry'],
    ['a feature that no guard protects from crashes', 'payment:row-lock@crashes', 'payment'],
    ['noise that a crash would damage', 'likes:row-lock+audit-log@crashes', 'audit-log'],
    ['a repeated feature', 'likes:none,likes:row-lock', 'twice'],
    ['two defects', 'likes:none,seat:none', 'at most one'],
  ])('a spec with %s is rejected', (_, name, reason) => {
    expect(() => parseSpec(name)).toThrow(new RegExp(`: .*${reason}`));
  });
});

describe('labels', () => {
  test.each([
    ['likes:mutex', undefined],
    ['likes:mutex@replicas', 'likes'],
    ['outbox:mutex', 'outbox'],
    ['likes:mutex@crashes', undefined],
    ['transfer:mutex@crashes', 'transfer'],
    ['transfer:row-lock@crashes@replicas', undefined],
    ['likes:repeatable-read', undefined],
    ['likes:repeatable-read,seat:repeatable-read', 'seat'],
  ])('the defective feature of %s is %s', (name, feature) => {
    expect(labelOf(parseSpec(name)).defect?.feature).toBe(feature);
  });

  test.each([
    ['likes:version-retry+retry-counter', 'retry-counter'],
    ['likes:row-lock+retry-counter', undefined],
    ['likes:version-409+counted-refusal', 'counted-refusal'],
    ['likes:version-retry+counted-refusal', undefined],
    ['likes:version-retry,seat:none+retry-counter', undefined],
  ])('the known exception of %s is %s', (name, exception) => {
    expect(labelOf(parseSpec(name)).exception).toBe(exception);
  });
});

describe('programs', () => {
  const withAllNoise = parseSpec(['likes:none', ...Object.keys(noises)].join('+'));

  test('every guard with every feature, and every kind of noise, gives valid JavaScript', () => {
    const pairs = everyPair().filter(({ deployments }) => deployments.length === 0);
    for (const spec of [...pairs, withAllNoise])
      expect(
        () => parse(programOf(spec), { ecmaVersion: 2023, sourceType: 'module' }),
        nameOf(spec),
      ).not.toThrow();
  });

  test('no piece of the library needs another one, which a program might lack', () => {
    const needed = Object.entries(library).flatMap(([name, code]) =>
      Object.keys(library).filter((other) => other !== name && mentions(code, other)),
    );
    expect(needed).toEqual([]);
  });

  test('features do not share the names of their variables', () => {
    const names = Object.values(features).flatMap(({ variables = {}, writes }) => [
      ...Object.keys(variables),
      ...Object.values(writes).flatMap(({ capture }) => capture ?? []),
    ]);
    expect(names).toEqual([...new Set(names)]);
  });

  test('a scenario has the machines, faults and captures that its service needs', () => {
    const spec = parseSpec('export:redis-wait,reminder:idempotency-key+envelope@crashes@replicas');
    const { machines, workload, nemesis } = parseYaml(scenarioOf(spec));
    expect(Object.keys(machines)).toEqual([
      'app',
      'export-worker',
      'reminder-worker',
      'db',
      'redis',
      'provider',
    ]);
    expect(machines.app.count).toBe(2);
    expect(nemesis.targets).toEqual([['app1'], ['app2'], ['reminder-worker']]);
    expect(workload.requests['export-start'].capture).toEqual({ job: '$.data.id' });
  });
});
