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

function withoutObjdump(...args: string[]) {
  chmodSync(join(folder, write('tools/objdump', '#!/bin/sh\nexit 127\n')), 0o755);
  return start(args, { PATH: `${join(folder, 'tools')}:${process.env.PATH}` }).ended;
}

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
    expect(await withoutObjdump('replay', file)).toMatchObject({
      code: exitCodes.inconclusive,
      error: expect.stringContaining('install binutils'),
    });
  });

  test('can be switched off, and the pass then says what it has missed', async () => {
    const file = scenarioOf('unpaused', './counter', 'lockPauses: false');
    const { code, out } = await skerry('run', file, '--seeds', '6', '--reporter', 'verbose');
    expect([code, out]).toEqual([exitCodes.ok, expect.stringContaining('no run paused threads')]);
  });

  test('are only claimed by a pass if one has happened', async () => {
    const passOf = async (name: string, run: string) =>
      (
        await skerry(
          'run',
          scenarioOf(name, run, 'lockPauses: true'),
          '--seeds',
          '8',
          '--reporter',
          'verbose',
        )
      ).out;
    expect(await passOf('threadless', 'sleep 100')).toContain('no run paused threads');
    expect(await passOf('threaded', './counter fixed')).toContain('only switched at system calls and locks');
  });

  test('cannot be asked for without executables', async () => {
    write('main.js', '');
    const files = [
      scenarioOf('node', 'node main.js', 'lockPauses: true'),
      write('protocol.yaml', 'protocol: raft\nlockPauses: true\n'),
    ];
    for (const file of files)
      expect((await skerry('run', file)).error).toContain('lockPauses only applies to Linux executables');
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

  test('give way to a thread that spins after overtaking another, even without a pause', async () => {
    // No thread is paused in the recovery phase.
    const file = scenarioOf('overtaking', '"sleep 1.1; ./counter spinning"', 'lockPauses: true');
    expect((await skerry('replay', file, '--seed', '4')).code).toBe(exitCodes.ok);
  });

  test('are left out of a replay if the failure was recorded without objdump, and a replay without it says so', async () => {
    const file = scenarioOf('doomed', '"./counter & sleep 0.15; exit 1"', 'lockPauses: true');
    const run = ['run', file, '--seed', '1', '--no-shrink'];
    const replayOf = ({ out }: { out: string }) => /replay: skerry (.*)/.exec(out)![1]!.split(' ');
    const withoutPauses = replayOf(await withoutObjdump(...run));
    const replayed = await start(withoutPauses).ended;
    expect(replayed).toMatchObject({ code: exitCodes.violation, error: '' });
    expect(replayed.out).not.toContain('a thread was paused');
    const withPauses = await start(run).ended;
    expect(withPauses.out).toContain('a thread was paused');
    expect(await withoutObjdump(...replayOf(withPauses))).toMatchObject({
      code: exitCodes.violation,
      error: expect.stringContaining('need objdump'),
    });
  });

  test('need objdump, and a pass says so', async () => {
    const file = scenarioOf('blind', './counter', 'lockPauses: true');
    const { code, out } = await withoutObjdump('run', file, '--seeds', '2');
    expect([code, out]).toEqual([exitCodes.ok, expect.stringContaining('objdump was missing')]);
  });
});
