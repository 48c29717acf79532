import { expect, test } from 'vitest';
import { type Report, reporters } from '../../reports/index.ts';
import { plainPalette } from '../../reports/palette.ts';
import { coverageLines } from '../../reports/terminal/coverage.ts';
import type { Coverage } from '../../sim/engine/index.ts';

const coverage: Coverage = {
  operations: [{ f: 'get', ok: 1200, fail: 0, info: 3 }],
  faults: [
    { kind: 'kill', host: 'n1', hits: 4, idle: 0 },
    { kind: 'kill', host: 'n2', hits: 3, idle: 1 },
  ],
  files: [{ file: 'store.ts', lines: [1, 2, 5, 6, 9, 10], faultFree: [1, 9], faults: [1, 2, 9] }],
};

test('text', () => {
  expect(coverageLines(coverage, { palette: plainPalette, nameWidth: 0 })).toEqual([
    '  operations  get: 1,200 ok, 0 refused, 3 with unknown outcome',
    '  faults      kill: n1×4, n2×3 (1 without effect)',
    '  lines       store.ts: 50% executed (3 of 6 lines with code)',
    '              store.ts:2  executed only with faults',
    '              store.ts:5-6  never executed',
    '              store.ts:10  never executed',
  ]);
});

test('lcov', () => {
  const report = { results: [{ sweep: { coverage } }] } as unknown as Report;
  const text = reporters.get('lcov')!.end(report, { palette: plainPalette, nameWidth: 0 });
  expect(text.split('\n')).toEqual([
    'SF:store.ts',
    ...['DA:1,1', 'DA:2,1', 'DA:5,0', 'DA:6,0', 'DA:9,1', 'DA:10,0'],
    ...['LF:6', 'LH:3', 'end_of_record'],
  ]);
});
