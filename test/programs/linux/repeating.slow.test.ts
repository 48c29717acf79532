/** What counts as the program of a run, and what it cannot see. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../../sim/cli/exit.ts';
import { skerryIn, workplace } from '../../cli/skerry.ts';
import { canRunExecutables, withoutExecutables } from './executables.ts';

const { folder, write } = workplace();

/** Writes a project whose one machine runs a script. Returns a function that runs skerry there. */
function project(name: string, script: string) {
  write(`${name}/main.sh`, script);
  write(
    `${name}/skerry.yaml`,
    'machines:\n  n: { run: sh main.sh }\nduration: 1s\nrecovery: 1s\natLeast: { operations: 0 }\nfaults: []\n',
  );
  return (line: string) => skerryIn(join(folder, name), line.split(' '));
}

const savedIn = (name: string) =>
  `.skerry/failures/${readdirSync(join(folder, name, '.skerry/failures')).find((file) => file.endsWith('.json'))}`;

describe.skipIf(!canRunExecutables)(`the files of executables (${withoutExecutables})`, () => {
  test("do not include skerry's output, but a replay notices any other change of a listing", async () => {
    const skerry = project('lister', 'echo .[a-z]* *; exit 1');
    await skerry('run --seed 1 --no-shrink --reporter json:result.json --reporter junit:result.xml');
    const replay = `replay ${savedIn('lister')} --no-shrink`;
    await skerry(`${replay} --trace trace.ndjson`);
    expect(await skerry(replay)).toMatchObject({ code: exitCodes.violation, error: '' });
    write('lister/notes.txt', '');
    expect(await skerry(replay)).toMatchObject({
      code: exitCodes.violation,
      error: expect.stringContaining(
        'the program has changed since the failure was recorded (the names in ./)',
      ),
    });
  });

  test('include those in node_modules, also of a folder above the project', async () => {
    const skerry = project(
      'workspace/app',
      'name=node_mod; ls "$name"ules; . ./"$name"ules/rules/main; exit 1',
    );
    write('workspace/node_modules/rules/main', ': one');
    await skerry('run --seed 1 --no-shrink');
    const replay = `replay ${savedIn('workspace/app')} --no-shrink`;
    expect(await skerry(replay)).toMatchObject({ code: exitCodes.violation, error: '' });
    write('workspace/node_modules/rules/main', 'echo two');
    expect(await skerry(replay)).toMatchObject({
      code: exitCodes.violation,
      error: expect.stringContaining('was recorded (../node_modules/rules/main)'),
    });
  });

  test('of a failure are those that its own run has read, whichever seeds ran before', async () => {
    const skerry = project(
      'own',
      'name=$(od -An -N4 -tx4 /dev/urandom | tr -d " "); test -e "drawn-$name"; exit 1',
    );
    const filesAfter = async (seeds: string) => {
      rmSync(join(folder, 'own/.skerry'), { recursive: true, force: true });
      await skerry(`run ${seeds} --jobs 1`);
      return JSON.parse(readFileSync(join(folder, 'own', savedIn('own')), 'utf8'));
    };
    const { seed, program } = await filesAfter('--seeds 4');
    expect(program.files.contents).toHaveProperty([realpathSync('/usr/bin/od')]);
    expect((await filesAfter(`--seed ${seed}`)).program.files).toEqual(program.files);
  });

  test('make shards conflict if both have read them, and not otherwise', async () => {
    const skerry = project('shards', 'name=rul; . ./"$name"es; exec sleep 100');
    const shard = (index: number) => skerry(`run --seeds 2 --shard ${index}/2 --reporter json:${index}.json`);
    write('shards/rules', ': one');
    await shard(1);
    write('shards/unread', '');
    await shard(2);
    expect((await skerry('merge 1.json 2.json')).code).toBe(exitCodes.ok);
    write('shards/rules', ': two');
    await shard(2);
    expect((await skerry('merge 1.json 2.json')).error).toContain(
      'different versions of its program (rules)',
    );
  });

  test('run no code outside the simulation when they are loaded', async () => {
    const [skerry, cwd] = [project('audited', 'exec ./server'), join(folder, 'audited')];
    write(
      'audited/audit.c',
      `#include <fcntl.h>\nunsigned la_version(unsigned v) { creat("${cwd}/escaped", 0600); return v; }`,
    );
    write('audited/server.c', 'int main() {}');
    execFileSync('cc', ['-shared', '-fPIC', 'audit.c', '-o', 'audit.so'], { cwd });
    execFileSync('cc', ['server.c', `-Wl,--audit=${cwd}/audit.so`, '-o', 'server'], { cwd });
    expect((await skerry('run --dry-run')).code).toBe(exitCodes.ok);
    expect(existsSync(join(cwd, 'escaped'))).toBe(false);
  });

  test('are found not to be deterministic by a sweep of several seeds', async () => {
    const skerry = project('dice', 'exec ./dice');
    const source = `int main() { unsigned value; asm volatile("rdrand %0" : "=r"(value)); write(1, &value, 4); pause(); }`;
    write('dice/dice.c', `#include <unistd.h>\n${source}`);
    execFileSync('cc', ['dice.c', '-o', 'dice'], { cwd: join(folder, 'dice') });
    expect((await skerry('run --seeds 3')).code).toBe(exitCodes.nondeterminism);
  });
});
