import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { Refused, TimedOut } from '../../../protocols/host.ts';
import { programmingErrorIn } from '../../../sim/engine/verdict/programming-errors.ts';

const thrownBy = (code: string): Error => runInNewContext(`try { ${code} } catch (error) { error }`);

test.each(['null.length', 'missing', 'new Array(-1)', 'JSON.parse("{")', 'decodeURI("%")'])(
  'what `%s` throws is a programming error, even in another realm',
  (code) => {
    const error = thrownBy(code);
    expect(programmingErrorIn(error)).toBe(error);
  },
);

test.each<[string, unknown]>([
  ['a timeout', new TimedOut('no reply')],
  ['a refusal', new Refused('not the leader')],
  ['an error of the protocol', new Error('no quorum')],
  ['an aborted call', new DOMException('too late', 'TimeoutError')],
  ['a thrown text', 'no quorum'],
  ['undefined', undefined],
])('%s is not', (_, error) => {
  expect(programmingErrorIn(error)).toBeUndefined();
});

test('the TypeError with which fetch reports a refused connection is not', async () => {
  const error = await fetch('http://127.0.0.1:2/').catch((thrown) => thrown);
  expect([error.name, programmingErrorIn(error)]).toEqual(['TypeError', undefined]);
});

test('Promise.any does not hide a programming error among timeouts', async () => {
  const bug = thrownBy('null.length');
  const anyOf = (...errors: Error[]) =>
    Promise.any(errors.map((error) => Promise.reject(error))).catch(programmingErrorIn);
  expect(await anyOf(new TimedOut('no reply'), bug)).toBe(bug);
  expect(await anyOf(new TimedOut('no reply'), new Refused())).toBeUndefined();
});

test('nor does an error that has it as its cause, unless a client may well have expected it', () => {
  const wrapped = (cause: unknown) => programmingErrorIn(new Error('get failed', { cause }));
  const bug = thrownBy('null.length');
  expect(wrapped(new Error('retries used up', { cause: bug }))).toBe(bug);
  expect(wrapped(thrownBy('JSON.parse("{")'))).toBeUndefined();
  expect(wrapped(new TypeError('fetch failed', { cause: bug }))).toBeUndefined();
  const cycle = new Error('again');
  cycle.cause = cycle;
  expect(wrapped(cycle)).toBeUndefined();
});
