/** What a user sees of executables on the command line: how they end, what repeats, and what they cannot reach. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { unlessFailed } from '../../../sim/check/plain.ts';
import { exitCodes } from '../../../sim/cli/exit.ts';
import { descendantsOf } from '../../bench/process-tree.ts';
import { beginLiveRun, serving } from '../../cli/live-page.ts';
import { failureIn, workplace } from '../../cli/skerry.ts';
import { hasPackages } from '../../packages/installed.ts';
import { forRelease, isRelease } from '../../release.ts';
import { hasServers } from '../databases/servers.ts';
import { canRunExecutables, canTrapCpuid, withoutExecutables } from './executables.ts';

const { folder, write, skerry, reported, start } = workplace();

/** Writes a scenario whose one machine runs a command. */
const running = (name: string, run: string, more = 'faults: []') =>
  write(
    `${name}/skerry.yaml`,
    `machines:\n  n: { run: '${run}' }\nduration: 2s\nrecovery: 1s\natLeast: { operations: 0 }\n${more}\n`,
  );

/** Compiles the body of a `main` in C++, and writes a scenario for it. */
function program(
  name: string,
  body: string,
  { before = '', run = `./${name}`, more = undefined as string | undefined } = {},
): string {
  const headers = 'arpa/inet.h stdio.h stdlib.h sys/syscall.h sys/time.h time.h unistd.h'
    .split(' ')
    .map((header) => `#include <${header}>\n`);
  write(`${name}/main.cc`, `${headers.join('')}${before}\nint main() { setlinebuf(stdout); ${body} }\n`);
  execFileSync('c++', ['main.cc', '-o', name], { cwd: join(folder, name) });
  return running(name, run, more);
}

const once = (file: string, ...words: string[]) =>
  skerry('run', file, '--seed', '1', '--no-shrink', ...words);
const listen = 'listen(socket(AF_INET, SOCK_STREAM, 0), 1);';
const ioUring = 'syscall(SYS_io_uring_setup, 1, 0)';

describe.skipIf(!canRunExecutables)(`executables (${withoutExecutables})`, () => {
  test('machines that would compile different programs into one file are refused', async () => {
    write('twins/main.c', 'int main(void) { return ID; }');
    const file = write(
      'twins/skerry.yaml',
      "machines:\n  n: { run: 'cc -DID={n} main.c -o twin && ./twin', count: 2 }\n",
    );
    const { code, error } = await once(file);
    expect([code, error]).toEqual([exitCodes.usage, expect.stringMatching(/DID=1.*DID=2.*both write twin/s)]);
  });

  test.each([
    'workload: { type: kv, run: COMMAND }',
    'workload: { type: kv, run: ./a.out, setup: { run: COMMAND } }',
    'operator: { snapshot: COMMAND }',
  ])("a command that would overwrite a server's program is refused: %s", async (line) => {
    for (const name of ['server', 'tool']) write(`shared/${name}.c`, 'int main(void) {}');
    const machines = 'machines:\n  n: { run: cc server.c && ./a.out }\n';
    const { error } = await once(
      write('shared/skerry.yaml', machines + line.replace('COMMAND', 'cc tool.c && ./a.out')),
    );
    expect(error).toMatch(/server\.c.*tool\.c.*both write a\.out/s);
  });

  describe('the end of a process', () => {
    test('an exit is reported as that, with the last output', async () => {
      const { code, out } = await once(
        program('quitter', `${listen} sleep(1); puts("no quorum"); return 3;`),
      );
      expect(code).toBe(exitCodes.violation);
      expect(out).toMatch(/quitter exited with status 3.*no quorum/s);
    });

    test('a crash names its signal and its function, even in the background of a script that ignores it', async () => {
      const before = 'namespace store { void apply(int *entry) { *entry = 1; } }';
      const { code, out } = await once(
        program('crasher', `${listen} sleep(1); store::apply(0);`, {
          before,
          run: 'true; ./crasher & sleep 100',
        }),
      );
      expect(code).toBe(exitCodes.violation);
      expect(out).toMatch(/crasher was ended by SIGSEGV in store::apply/);
    });

    test('a server that becomes a daemon keeps its machine up', async () => {
      const file = program('daemon', 'if (fork() > 0) return 0; sleep(1); puts("still here"); pause();');
      expect((await skerry('replay', file, '--seed', '1', '--log', 'n')).out).toContain('still here');
    });

    test('a program that gives up after a call that is not simulated is unsupported', async () => {
      const { code, out, error } = await once(program('ring', `if (${ioUring} < 0) return 1;`));
      expect([code, out + error]).toEqual([exitCodes.unsupported, expect.stringContaining('io_uring_setup')]);
    });

    test('a call that it has done without is listed, and does not excuse a crash after a restart', async () => {
      const body = `${ioUring}; ${listen} if (access("started", F_OK) == 0) abort(); fopen("started", "w"); pause();`;
      const more = 'faults: [{ at: 1500ms, kill: { targets: [n], storage: keep }, restartAfter: 100ms }]';
      const { code, out } = await once(program('tolerant', body, { more }));
      expect(code).toBe(exitCodes.violation);
      expect(out).toMatch(/SIGABRT.*not simulated: the system call io_uring_setup/s);
    });

    test.each([
      ['a file', 'fopen("/proc/vmstat", "r"); perror("/proc/vmstat");', 'the file /proc/vmstat'],
      ['a command', 'execlp("sh", "sh", "-c", "redis-servr", NULL);', 'the command redis-servr'],
      [
        'an outside host',
        'gethostbyname("api.example.com"); puts("cannot reach api.example.com");',
        'the outside host api.example.com',
      ],
    ])('giving up for want of %s is no finding', async (what, body, named) => {
      const { code, out, error } = await once(
        program(`wants-${what.split(' ').at(-1)}`, `${body} return 1;`, { before: '#include <netdb.h>' }),
      );
      expect([code, out + error]).toEqual([exitCodes.unsupported, expect.stringContaining(`needs ${named}`)]);
    });

    const crash = '*(volatile int *)0 = 1;';
    const stop = 'faults: [{ at: 1s, restart: { targets: [n], how: stop } }]';
    const full = 'faults: [{ at: 500ms, for: 1s, disk: { targets: [n], full: true } }]';
    test.each([
      ['in a daemon', `${listen} daemon(1, 1); sleep(1); ${crash}`, undefined],
      [
        'soon after a call that is not simulated',
        `${ioUring}; ${listen} usleep(500000); ${crash}`,
        undefined,
      ],
      ['during an orderly stop', `${listen} signal(SIGTERM, [](int) { ${crash} }); pause();`, stop],
      ['after an error of the disk', `${listen} sleep(1); write(creat("log", 0644), "x", 1); ${crash}`, full],
    ])('a crash %s is a finding', async (when, body, more) => {
      const { code, out } = await once(
        program(`crash-${when.split(' ').at(-1)}`, body, {
          more,
          before: '#include <fcntl.h>\n#include <signal.h>',
        }),
      );
      expect([code, out]).toEqual([exitCodes.violation, expect.stringContaining('SIGSEGV in ')]);
    });

    test('a command that has failed earlier with the same status is not blamed', async () => {
      const { out } = await once(
        program('late', 'return 1;', { run: 'grep -q nobody /etc/group; exec ./late' }),
      );
      expect(out).toContain('late exited with status 1');
    });

    test('arguments that no program would get are an error', async () => {
      const { error } = await once(
        program('lost', 'pause();', { run: './lost & wait' }),
        '--set',
        'machines.n.args=[x]',
      );
      expect(error).toContain('does not end with a program');
    });
  });

  describe('a loop', () => {
    test('that polls the clock lets time pass, and is named', async () => {
      const { code, out } = await once(
        program('poller', 'for (time_t end = time(0) + 2; time(0) < end;); pause();'),
      );
      expect([code, out]).toEqual([
        exitCodes.ok,
        expect.stringMatching(/loops that poll.*the thread poller/),
      ]);
    });

    test('that makes no call is a limit of skerry, and is named', async () => {
      const { out, error } = await once(
        program('spinner', 'await();', {
          before: 'volatile long turns; void await() { for (;;) turns = turns + 1; }',
        }),
      );
      expect(out + error).toMatch(/without a system call \(spinner, in await of spinner\)/);
      expect(out).not.toContain('✗');
    });
  });

  describe('a seed', () => {
    const before = '#include <random>\n#include <thread>';
    const curious = `
      std::random_device device("${canTrapCpuid ? 'default' : '/dev/urandom'}");
      auto tell = [&] { printf("%u %p %p %llu %d %ld %s\\n", device(), malloc(1), &device, __builtin_ia32_rdtsc(), gettid(), clock(), getcwd(0, 0)); };
      std::thread first(tell), second(tell);
      for (char **variable = environ; *variable; variable++) puts(*variable);
      pause();`;
    const fingerprintOf = async (within: string, environment: Record<string, string>) => {
      const { code, out } = await start(['run', '--seed', '1', '--reporter', 'json'], environment, within)
        .ended;
      return [code, /"fingerprint": ?"(\w+)"/.exec(out)![1]];
    };

    test('repeats in another process, folder and environment, and its output counts', async () => {
      program('curious', curious, { before });
      cpSync(join(folder, 'curious'), join(folder, 'moved/elsewhere'), { recursive: true });
      const first = await fingerprintOf('curious', {});
      expect(first[0]).toBe(exitCodes.ok);
      expect(
        await fingerprintOf('moved/elsewhere', { PATH: `/nowhere:${process.env.PATH}`, LANG: 'de_DE' }),
      ).toEqual(first);
      program('curious', curious.replace('%u', '%x'), { before });
      expect(await fingerprintOf('curious', {})).not.toEqual(first);
    });

    test("that depends on the processor's random numbers says so", async () => {
      program(
        'dice',
        'unsigned value; asm volatile("rdrand %0" : "=r"(value)); printf("%u\\n", value); pause();',
      );
      const { code, out } = await start(['run', '--seed', '1'], { SKERRY_CPUID: 'real' }, 'dice').ended;
      expect([code, out]).toEqual([exitCodes.nondeterminism, expect.stringContaining('RDRAND')]);
    });

    test('is saved with the hashes of its executable and libraries, and a replay notices a change', async () => {
      const scenario = program('saved', `${listen} sleep(1); return 1;`, { run: './saved --id 1' });
      const file = failureIn((await reported('run', scenario, '--seed', '1', '--no-shrink')).report);
      const hash = expect.stringMatching(/^\w{64}$/);
      const { builds, files } = JSON.parse(readFileSync(join(folder, file), 'utf8')).program;
      expect(builds).toMatchObject({ saved: { hash, processor: expect.any(String) } });
      expect(Object.keys(files.contents)).toContainEqual(expect.stringMatching(/libc\.so\.6$/));
      expect(await skerry('replay', file, '--no-shrink')).toMatchObject({
        code: exitCodes.violation,
        error: '',
      });
      program('saved', `${listen} sleep(1); return 2;`);
      expect((await skerry('replay', file, '--until', '1ms')).error).toContain(
        'the binary of saved had the hash',
      );
    });
  });

  test('the failure of an installed command can be replayed', async () => {
    const scenario = write(
      'installed/skerry.yaml',
      'machines:\n  n: { run: cat, args: [missing] }\nduration: 1s\n',
    );
    const file = failureIn((await reported('run', scenario, '--seed', '1', '--no-shrink')).report);
    expect(await skerry('replay', file, '--no-shrink')).toMatchObject({
      code: exitCodes.violation,
      error: '',
    });
  });

  test('/dev/shm is another device than the disk, so that a database does not take its files to be in memory', async () => {
    const file = running('devices', 'stat -c "device %d" /dev/shm /data | uniq | wc -l; sleep 100');
    expect((await skerry('replay', file, '--seed', '1', '--log', 'n')).out).toContain('stdout: 2');
  });

  test('a line of state reaches the checks', async () => {
    const body = 'printf("{\\"skerry\\": \\"expose\\", \\"state\\": {\\"term\\": 7}}\\n"); pause();';
    expect((await skerry('replay', program('exposer', body), '--seed', '1', '--until', '1s')).out).toMatch(
      /term +7/,
    );
  });

  describe('the real computer', () => {
    test('is neither changed nor reached', async () => {
      let connections = 0;
      const server = createServer(() => void connections++);
      await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
      const target = join(folder, write('victim/file', 'intact'));
      const lines = [
        `echo changed >${target}; rm -f ${target}; echo changed >notes; mkdir -p ${folder}/made; touch /usr/made-by-skerry`,
        `kill -9 ${process.pid}; echo hello >/dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}; echo done; exec sleep 100`,
      ];
      const notes = join(folder, write('attack/notes', 'intact'));
      write('attack/attack.sh', lines.join('\n'));
      const { out } = await skerry(
        'replay',
        running('attack', 'bash attack.sh'),
        '--seed',
        '1',
        '--log',
        'n',
      );
      server.close();
      expect(out).toMatch(/Read-only file system.*No such process.*Connection refused.*done/s);
      expect([readFileSync(target, 'utf8'), readFileSync(notes, 'utf8'), connections]).toEqual([
        'intact',
        'intact',
        0,
      ]);
      expect([join(folder, 'made'), '/usr/made-by-skerry'].filter(existsSync)).toEqual([]);
    });

    const isManaged = (pid: number) =>
      unlessFailed(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.includes('/stub-') === true;

    test.each([
      ['run --seeds 100000', 'SIGKILL'],
      ...forRelease(['play skerry.yaml', 'SIGKILL'] as const),
      ['play skerry.yaml', 'SIGINT'],
    ] as const)('keeps no process when skerry %s gets %s', async (command, signal) => {
      program('forker', 'fork(); fork(); for (;;) usleep(1000);');
      const started = start(command.split(' '), {}, 'forker');
      const { child, ended } = started;
      if (command.startsWith('play')) await beginLiveRun((await serving(started)).address);
      let managedProcesses: number[] = [];
      const countManaged = () => {
        managedProcesses = descendantsOf(child.pid!).filter(isManaged);
        return managedProcesses.length;
      };
      await expect.poll(countManaged, { timeout: 120_000 }).toBeGreaterThan(4);
      child.kill(signal);
      await ended;
      await expect.poll(() => managedProcesses.filter(isManaged)).toEqual([]);
    });
  });

  describe.skipIf(spawnSync('cargo', ['--version']).status !== 0)('Cargo (needs cargo)', () => {
    const manifest = '[package]\nname = "pair"\nversion = "0.1.0"\nedition = "2024"\n';
    const printer =
      'fn main() { println!("{:?}", std::env::args().collect::<Vec<_>>()); std::thread::park(); }';

    test('builds the binary that cargo run names, and asks for a name if there are several', async () => {
      write('pair/Cargo.toml', manifest);
      for (const name of ['first', 'second']) write(`pair/src/bin/${name}.rs`, printer);
      const { out } = await skerry(
        'replay',
        running('pair', 'cargo run -q --bin second -- --id 1'),
        '--seed',
        '1',
        '--log',
        'n',
      );
      expect(out).toContain('["/usr/local/bin/second", "--id", "1"]');
      expect((await once(running('pair', 'cargo run'))).error).toContain('cargo run --bin first');
    });

    test("shows the compiler's error", async () => {
      write('broken/Cargo.toml', manifest);
      write('broken/src/main.rs', 'fn main() { missing(); }');
      const { code, error } = await once(running('broken', 'cargo run'));
      expect([code, error]).toEqual([
        exitCodes.usage,
        expect.stringContaining('cannot find function `missing`'),
      ]);
    });
  });

  // `faults.slow.test.ts` has another published server.
  if (isRelease)
    test.skipIf(!hasPackages || !hasServers)(
      'Redis Sentinel loses an acknowledged write (needs Redis and the published packages)',
      { timeout: 600_000 },
      async () => {
        cpSync('examples/sentinel', join(folder, 'sentinel'), { recursive: true });
        symlinkSync(resolve('scenarios/packages/node_modules'), join(folder, 'sentinel/node_modules'));
        const { report } = await reported('run', 'sentinel', '--bail', '--no-shrink');
        expect(report.findings.map(({ violations }) => violations[0]!.check)).toEqual(['linearizable']);
      },
    );
});
