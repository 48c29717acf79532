import { expect, test } from 'vitest';
import { ablationText, plainPalette } from '../../reports/index.ts';

test('the table of an ablation', () => {
  const text = ablationText(
    {
      scenario: 'raft/chaos',
      seeds: 4,
      failed: ['1', '2'],
      checks: ['election-safety'],
      rows: [
        { without: 'kill', failed: 0, needed: ['1', '2'], masked: [] },
        { without: 'pause', failed: 2, needed: ['1'], masked: ['4'] },
        { without: 'clock skew', failed: 2, needed: [], masked: [] },
      ],
    },
    { palette: plainPalette, columns: 100 },
  );
  expect(text).toBe(`raft/chaos  4 seeds, 2 failed (election-safety)
  without     failed
  kill             0  needed in all 2 seeds that failed
  pause            2  needed in 1 of 2: 1; fails in 1 other seed: 4
  clock skew       2  changed no verdict`);
});
