/** Races between two critical sections, which no system call separates. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { exitCodes } from '../../../sim/cli/exit.ts';
import { failureIn, workplace } from '../../cli/skerry.ts';
import { canRunExecutables, withoutExecutables } from './executables.ts';

const { folder, write, skerry, reported, start } = workplace();

const scenarioOf = (name: string, run: string, more = '') =>
  write(
    `${name}.yaml`,
    `machines:\n  n: { run: ${run} }\nduration: 1s\nrecovery: 1s\natLeast: { operations: 0 }\nfaults: []\n${more}\n`,
  );

describe.skipIf(!canRunExecutables)(`pauses at locks (${withoutExecutables})`, () => {
  beforeAll(() => {
    execFileSync('cc', ['-O2', '-pthread', 'test/programs/linux/counter.c', '-o', join(folder, 'counter')]);
  });

  test('find a race without any fault, name its function, and stay in the shrunk run, which replays', async () => {
    const { report } = await reported('run', scenarioOf('racy', './counter'), '--bail');
    const file = failureIn(report);
    expect(JSON.parse(readFileSync(join(folder, file), 'utf8')).shrunk).toMatchObject({
      scenario: { lockPauses: true },
      neededSettings: [{ path: 'lockPauses' }],
    });
    const { code, out, error } = await skerry('replay', file);
    expect([code, error]).toEqual([exitCodes.violation, '']);
    expect(out).toMatch(/a thread was paused for \d+ ms at a lock in add of counter/);
  });

  test('can be switched off, and the pass then says what it has missed', async () => {
    const file = scenarioOf('unpaused', './counter', 'lockPauses: false');
    const { code, out } = await skerry('run', file, '--seeds', '6', '--reporter', 'verbose');
    expect([code, out]).toEqual([exitCodes.ok, expect.stringContaining('no run paused threads')]);
  });

  test('let the correct program pass, on two processors', async () => {
    const file = scenarioOf('fixed', './counter fixed', 'lockPauses: true');
    expect((await skerry('run', file, '--seeds', '6', '--check-determinism')).code).toBe(exitCodes.ok);
    expect((await skerry('replay', file, '--seed', '1', '--log', 'n')).out).toContain('2 processors');
  });

  test('give way to a thread that spins', async () => {
    const file = scenarioOf('spinning', './counter spinning', 'lockPauses: true');
    const { code, out } = await skerry('replay', file, '--seed', '1', '--log', 'n');
    expect([code, out]).toEqual([exitCodes.ok, expect.stringContaining('was paused')]);
  });

  test('need objdump, and a pass says so', async () => {
    const file = scenarioOf('blind', './counter', 'lockPauses: true');
    chmodSync(join(folder, write('tools/objdump', '#!/bin/sh\nexit 127\n')), 0o755);
    const PATH = `${join(folder, 'tools')}:${process.env.PATH}`;
    const { code, out } = await start(['run', file, '--seeds', '2'], { PATH }).ended;
    expect([code, out]).toEqual([exitCodes.ok, expect.stringContaining('objdump is missing')]);
  });
});
