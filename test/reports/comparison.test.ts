import { expect, test } from 'vitest';
import { comparisonText, plainPalette } from '../../reports/index.ts';

test('the table of a comparison', () => {
  const row = {
    fault: 'none',
    subject: 'locks/raft',
    seeds: 20,
    inconclusive: 0,
    unsafe: {},
    late: {},
    served: 1,
    messages: 31.6,
    syncs: 2,
    figures: {},
    latencyUsP50: 8_000,
    latencyUsP99: 1_200_000,
    clients: [],
  };
  const nothing = { served: null, messages: null, syncs: null, latencyUsP50: null, latencyUsP99: null };
  const text = comparisonText(
    [
      row,
      { ...row, subject: 'locks/redlock', messages: 9.46, figures: { 'locked ms': 12.3 } },
      { ...row, fault: 'pause', served: 0.984, late: { progress: 2 } },
      { ...row, fault: 'pause', subject: 'locks/redlock', unsafe: { fencing: 3, 'mutual-exclusion': 4 } },
      { ...row, fault: 'kill', inconclusive: 20, ...nothing },
    ],
    { palette: plainPalette },
  );
  expect(
    text,
  ).toBe(`fault                 safe                                     live                      served  messages  syncs  p50   p99  locked ms
none   locks/raft     yes                                      yes                         100%        32    2.0  8ms  1.2s          -
       locks/redlock  yes                                      yes                         100%       9.5    2.0  8ms  1.2s         12
pause  locks/raft     yes                                      no: progress 2/20            98%        32    2.0  8ms  1.2s          -
       locks/redlock  no: mutual exclusion 4/20, fencing 3/20  yes                         100%        32    2.0  8ms  1.2s          -
kill   locks/raft     inconclusive in 20 seeds                 inconclusive in 20 seeds       -         -      -    -     -          -`);
});

test('below the table, the compared values are explained', () => {
  const meanings = { strong: 'One copy.', one: 'Old data.' };
  const text = comparisonText([], { palette: plainPalette }, meanings);
  expect(text.split('\n').slice(1)).toEqual(['', 'strong  One copy.', 'one     Old data.']);
});

test('each client may have a line of its own', () => {
  const served = { served: 1, latencyUsP50: 8_000, latencyUsP99: 9_000 };
  const refused = { served: 0, latencyUsP50: null, latencyUsP99: null };
  const row = {
    fault: 'partition',
    subject: 'cp',
    seeds: 4,
    inconclusive: 0,
    unsafe: {},
    late: {},
    messages: 9,
    syncs: 1,
    ...served,
    served: 0.5,
    figures: {},
    clients: [
      { client: 'c1', ...refused },
      { client: 'c2', ...served },
    ],
  };
  expect(comparisonText([row], { palette: plainPalette }, {}, true).split('\n').slice(1)).toEqual([
    'partition  cp    yes   yes      50%       9.0    1.0  8ms  9ms',
    '             c1                  0%                     -    -',
    '             c2                100%                   8ms  9ms',
  ]);
});
