/** A few cheap services from end to end. The nightly run tries several hundred. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { hasPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { forRelease } from '../../../test/release.ts';
import { checkLabels } from './hammer/labels.ts';
import { writeService } from './scenario.ts';
import { parseSpec } from './spec.ts';
import { sweep } from './sweep.ts';

describe.skipIf(!hasServers || !hasPackages)(
  `generated services (${withoutServers}; ${withoutPackages})`,
  () => {
    let folder: string | undefined;
    const workspace = () => (folder ??= mkdtempSync(join(tmpdir(), 'skerry-verdicts-')));
    afterAll(() => folder && rmSync(folder, { recursive: true }));
    const sweepOf = (name: string, limitSeconds: number) =>
      sweep(parseSpec(name), { skerry: resolve('dist/skerry.js'), workspace: workspace(), limitSeconds });

    test('skerry accepts a scenario with workers, captures, variables, crashes and replicas', () => {
      const spec = parseSpec(
        'export:redis-wait,oncall:row-lock,reminder:idempotency-key+envelope@crashes@replicas',
      );
      const args = [
        'dist/skerry.js',
        'run',
        '--dry-run',
        join(writeService(spec, workspace()), 'skerry.yaml'),
      ];
      const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
      expect(status, stdout + stderr).toBe(0);
    });

    test.each([
      ...forRelease(['shipment:one-statement+envelope', 'passed']),
      ['balance:row-lock+audit-log', 'passed'],
      ...forRelease(['seat:mutex@replicas', 'found']),
      ['transfer:two-statements@crashes', 'found'],
    ])('skerry gives the right verdict for %s', { timeout: 330_000 }, async (name, outcome) => {
      const measurement = await sweepOf(name, 300);
      expect(measurement).toMatchObject({ spec: name, outcome, folder: undefined });
      expect(measurement.cpuSeconds).toBeGreaterThan(0.5);
    });

    test('a sweep that runs out of time is unfinished, and its folder is kept', async () => {
      const measurement = await sweepOf('likes:row-lock', 0.1);
      expect(measurement.outcome).toBe('unfinished');
      expect(existsSync(join(measurement.folder!, 'output.txt'))).toBe(true);
    });

    test('the hammer breaks a defective service, and not its correct twin', async () => {
      const lines: string[] = [];
      const twins = ['likes:none', 'likes:row-lock'].map(parseSpec);
      expect(await checkLabels(twins, workspace(), (line) => lines.push(line))).toBe(true);
      expect(lines.slice(0, 2).map((line) => line.split(' ')[0])).toEqual(['confirmed', 'confirmed']);
    });
  },
);
