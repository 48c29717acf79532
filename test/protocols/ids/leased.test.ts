import { describe, expect, test } from 'vitest';
import { LeaseTable, trustedUntil } from '../../../protocols/ids/lease-table.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { failingRun } from '../../zoo/pins.ts';

const limits = { count: 2, lease: 1000, reserve: 100 };
const fresh = () => new LeaseTable([], limits, 0);

describe('a worker number', () => {
  test('belongs to one worker until its lease expires', () => {
    const table = fresh();
    expect(table.grant('a', 50, 0)).toEqual({ number: 0, floor: -1, bound: 150 });
    expect(table.grant('b', 50, 10)?.number).toBe(1);
    expect(table.grant('c', 50, 999), 'all numbers are in use').toBeUndefined();
    expect(table.grant('c', 50, 1000)?.number).toBe(0);
    expect(table.reassigned).toBe(1);
  });

  test('comes with a floor above every time that earlier holders may have used', () => {
    const table = fresh();
    table.grant('a', 5000, 0);
    expect(table.grant('b', 20, 1000), 'its clock is behind').toEqual({
      number: 0,
      floor: 5100,
      bound: 5200,
    });
  });

  test('is kept by renewing it, and lost by renewing it too late', () => {
    const table = fresh();
    table.grant('a', 0, 0);
    table.grant('b', 0, 0);
    expect(table.renew('a', 0, 10, 900), 'most of the reserve is left').toBe(100);
    expect(table.renew('a', 0, 60, 900), 'half of the reserve is used').toBe(160);
    expect(table.grant('c', 0, 1000)?.number).toBe(1);
    expect(table.renew('b', 1, 0, 1001)).toBeUndefined();
    expect(table.renew('a', 0, 0, 5000), 'late, but still free').toBe(160);
    expect(table.renew('a', 7, 0, 5000), 'an unknown number').toBeUndefined();
  });

  test('is the same when a worker repeats its request', () => {
    const table = fresh();
    const first = table.grant('a', 0, 0);
    expect(table.grant('a', 0, 10)).toEqual({ number: first!.number, floor: 100, bound: 200 });
    expect(table.grant('b', 0, 10)?.number).toBe(1);
    expect(table.reassigned).toBe(0);
  });

  test('gets a full lease after a restart of the allocator, which does not know how long it was down', () => {
    const before = fresh();
    before.grant('a', 0, 900);
    const table = new LeaseTable(before.rows, { ...limits, count: 1 }, 50);
    expect(table.grant('b', 0, 1049)).toBeUndefined();
    expect(table.renew('a', 0, 0, 1049)).toBe(100);
    expect(table.grant('b', 0, 2049)).toEqual({ number: 0, floor: 100, bound: 200 });
  });
});

test('a worker counts its lease from its request, and subtracts the possible drift', () => {
  expect(trustedUntil({ askedAt: 100, answeredAt: 400 }, 1000, 10_000)).toBe(100 + 1000 - 10 - 2);
  expect(trustedUntil({ askedAt: 100, answeredAt: 100 }, 1000, 0)).toBe(1098);
});

describe('a worker that is paused for longer than its lease', () => {
  test('has lost its number, and the next holder has used other times', async () => {
    const { scenario } = await loadedNamed('presets/number-outlived');
    const { verdict, violations, sometimes } = await outcomeOf(scenario, '1');
    expect({ verdict, violations }).toEqual({ verdict: 'passed', violations: [] });
    expect(sometimes).toEqual({ 'worker-number-passed-on': true });
  });

  test('generates duplicate ids if the number comes without a floor', async () => {
    const loaded = await loadedNamed('presets/number-outlived');
    const scenario = { ...loaded.scenario, machines: shortForm('zoo/ids-number-without-past') };
    const { violations } = await failingRun({ ...loaded, scenario });
    expect(new Set(violations.map(({ check }) => check))).toEqual(new Set(['unique-ids']));
  });
});
