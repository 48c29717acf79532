/** Time windows of long runs. */
import { expect, test } from 'vitest';
import type { PageRun } from '../../reports/page/data.ts';
import { excerptOf, fitted } from '../../reports/page/excerpt.ts';

const types: Readonly<Record<number, string>> = { 400: 'halt', 600: 'boot' };

/** Every 10 µs, it has an event, an operation, and a change of state. */
function runOf(length: number, momentsUs: readonly number[] = []): PageRun {
  const times = Array.from({ length }, (_, id) => ({ id, atUs: id * 10, host: 'n1' }));
  const run = {
    trace: times.map(({ id, ...at }) => ({ ...at, seq: id, type: types[id] ?? 'timer' })),
    history: times.map(({ id, atUs }) => ({ call: id, callUs: atUs, returnUs: atUs })),
    states: times.map(({ id, ...at }) => ({ ...at, fields: { id, ...(id === 200 && { once: true }) } })),
    outcome: { violations: [{ about: { operations: [{ call: 700 }] } }] },
  };
  return { run, counterexample: { steps: momentsUs.map((atUs) => ({ atUs })) } } as unknown as PageRun;
}

const whole = runOf(1000, [9000]);
const { trace, history, states } = excerptOf(whole, 100).run!;
const isFar = (atUs = 0) => [0, 4000, 9000].every((eventUs) => Math.abs(atUs - eventUs) > 200);

test('a short run stays whole', () => {
  expect(excerptOf(whole, 1000)).toBe(whole);
});

test('a long one keeps what is close to the start, to faults and to the violation', () => {
  expect(trace.length).toBeGreaterThan(90);
  expect(trace.map(({ seq }) => seq)).toEqual(trace.map((_, index) => index));
  expect(trace.filter(({ atUs }) => isFar(atUs)).map(({ type }) => type)).toEqual(['boot']);
  expect(history.filter(({ callUs }) => isFar(callUs)).map(({ call }) => call)).toEqual([700]);
});

test('states are right after a gap', () => {
  const before = states.filter(({ atUs }) => atUs <= 4000).map(({ fields }) => fields);
  expect(Object.assign({}, ...before)).toEqual({ id: 400, once: true });
  expect(states.length).toBeLessThan(110);
});

test('a page stays under 2 MB, and says how long the run was', () => {
  const text = fitted([runOf(40_000)], JSON.stringify);
  expect(text.length).toBeLessThan(2_000_000);
  expect(text.length).toBeGreaterThan(1_000_000);
  expect(JSON.parse(text)[0].events).toBe(40_000);
});
