import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { starterProtocol, starterScenario } from '../../sim/init/protocol/starter.ts';
import { isRelease } from '../release.ts';
import { check } from '../results.ts';

test('after a crash, the starter protocol serves only what a power failure cannot take back', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-starter-'));
  const file = join(folder, 'ledger.yaml');
  writeFileSync(file, starterScenario('ledger'));
  const sweepOf = (program: string, seeds: number | string[]) => {
    writeFileSync(join(folder, 'ledger.ts'), program);
    return check(file, { seeds, jobs: 1, bail: true, shrink: false });
  };
  const program = starterProtocol('ledger');
  const step = /^ *await host\.disk\.syncNames\(\);\n(?= *return JSON)/m;
  expect(program).toMatch(step);
  const broken = await sweepOf(program.replace(step, ''), 100);
  // The seeds after the one that finds the missing step are repetitions.
  const whole = await sweepOf(program, isRelease ? 100 : broken.outcomes.map(({ seed }) => seed));
  rmSync(folder, { recursive: true });
  expect([whole.ok, broken.ok]).toEqual([true, false]);
}, 60_000);
