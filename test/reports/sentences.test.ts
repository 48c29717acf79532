import { expect, test } from 'vitest';
import { capitalized, partsOfSentence, stepSentence } from '../../reports/words/sentences.ts';
import type { CounterexampleStep } from '../../sim/engine/index.ts';

const names = ['store', 'n2'];

test('the name of a machine gets no capital, even if it is an ordinary word', () => {
  expect(capitalized('store → n2: get', names)).toBe('store → n2: get');
  expect(capitalized('the partition healed', names)).toBe('The partition healed');
});

test('names stand out, but not where they are a word or a part of an identifier', () => {
  const parts = partsOfSentence('n2 → store: store (writer n2.1, to n2)', names);
  expect(parts.map(({ text, isName }) => (isName ? `*${text}*` : text)).join('')).toBe(
    '*n2* → *store*: store (writer n2.1, to *n2*)',
  );
});

test('an operation says on which machine its function was called', () => {
  const answer = { kind: 'success', by: 'n2' };
  const operation = { client: 'c1', f: 'get', key: 'a', type: 'ok', output: 3, answer };
  expect(stepSentence({ type: 'operation', operation } as CounterexampleStep, names)).toBe(
    'c1 read "a" and got 3 (on n2)',
  );
});
