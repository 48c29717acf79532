import { expect, test } from 'vitest';
import { signalPlaceIn } from '../../../sim/programs/process/exporter.ts';

test.each([
  ['async function get(key, signal) {}', 1],
  ['(key, value, signal = undefined) => {}', 2],
  ['(key, abortSignal) => {}', 1],
  ['({ async acquire(key, /* never, ever */ _signal) {} }).acquire', 1],
  ['(key, value, ttl) => fetch(key, signal)', undefined],
  ['(key, { retries, signal }) => {}', undefined],
  ['key => fetch(key, signal)', undefined],
])('the signal of %s has the position %s', (source, place) => {
  expect(signalPlaceIn(new Function(`return ${source}`)())).toBe(place);
});
