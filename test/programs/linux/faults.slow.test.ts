/** What the faults of the simulated world do to executables. */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { assertBody, type BodyOptions } from '../../results.ts';
import {
  canRunExecutables,
  compile,
  compileText,
  runForReal,
  temporaryFolder,
  withoutExecutables,
} from './executables.ts';

/** Runs a body on machines with these commands, and returns what each has printed. */
async function outputsOf(
  commands: Readonly<Record<string, string>>,
  body: (sim: ScenarioSim) => Promise<void>,
  options: Partial<BodyOptions> = {},
) {
  const machines = Object.fromEntries(Object.entries(commands).map(([name, run]) => [name, { run }]));
  let outputs: Record<string, readonly string[]> = {};
  await assertBody({ machines, seeds: ['1'], twice: false, ...options }, async (sim) => {
    await body(sim);
    outputs = Object.fromEntries(Object.keys(commands).map((name) => [name, [...sim.outputOf(name).stdout]]));
  });
  return outputs;
}

function script(name: string, text: string): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, text);
  return file;
}

const mapper = `
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

int main(void) {
  int fd = open("/data/pages", O_RDWR | O_CREAT, 0644);
  long size = 2L << 30;
  ftruncate(fd, size);
  fsync(fd);
  char *pages = mmap(0, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  printf("synced %d, unsynced %d\\n", pages[0], pages[size - 1]);
  fflush(stdout);
  pages[0] = pages[size - 1] = 1;
  msync(pages, 4096, MS_SYNC);
  pause();
}`;

const postgresFolder = '/usr/lib/postgresql';

test.skipIf(!canRunExecutables || !existsSync(postgresFolder))(
  "Postgres keeps a committed row through a power failure (needs Debian's package)",
  async () => {
    const bin = join(postgresFolder, readdirSync(postgresFolder).at(-1)!, 'bin');
    const run = script(
      'start.sh',
      `[ -d /data/pg ] || ${bin}/initdb -D /data/pg -U postgres -A trust --locale=C --wal-segsize=1 >/dev/null
      ${bin}/postgres -D /data/pg -c shared_buffers=8MB -k /tmp &
      sleep 2
      ${bin}/psql -h /tmp -U postgres -qAtc 'create table if not exists boots (); insert into boots default values; select count(*) from boots'
      wait`,
    );
    const { n } = await outputsOf({ n: run }, async (sim) => {
      await sim.sleep('10s');
      sim.kill('n', { storage: 'lose-all' });
      sim.restart('n');
      await sim.sleep('5s');
    });
    expect(n).toEqual(['1', '2']);
  },
);

describe.skipIf(!canRunExecutables)(`an executable (${withoutExecutables})`, () => {
  test.each([
    ['a crash keeps the mapped pages that were not synced', 'keep', '1s', 1],
    ['a power failure loses them', 'lose-all', '1s', 0],
    ['unless Linux has written them back by then', 'lose-all', '45s', 1],
  ] as const)('%s', async (_, storage, time, kept) => {
    const { n } = await outputsOf({ n: compileText('mapper', mapper) }, async (sim) => {
      await sim.sleep(time);
      sim.kill('n', { storage });
      sim.restart('n');
      await sim.sleep('1s');
    });
    expect(n).toEqual(['synced 0, unsynced 0', `synced 1, unsynced ${kept}`]);
  });

  test('starts again on a disk that has been replaced', async () => {
    const run = script('count.sh', 'echo x >>boots; wc -l <boots; exec sleep 100');
    const { n } = await outputsOf({ n: run }, async (sim) => {
      for (const storage of ['keep', 'wipe'] as const) {
        await sim.sleep('1s');
        sim.kill('n', { storage });
        sim.restart('n');
      }
      await sim.sleep('1s');
    });
    expect(n).toEqual(['1', '2', '1']);
  });

  test('finds other machines by name, unless lookups fail', async () => {
    const run = script(
      'look.sh',
      'while :; do getent ahostsv4 other >found && cut -d" " -f1 found | uniq || echo none; sleep 1; done',
    );
    const { n } = await outputsOf(
      { n: run, other: script('idle.sh', 'exec sleep 1000 </dev/null') },
      async (sim) => {
        await sim.sleep('500ms');
        sim.fault({ dns: { targets: ['n'] } });
        await sim.sleep('1s');
      },
    );
    expect(n).toEqual(['10.0.0.2', 'none']);
  });

  test('only finds others in the DNS if names vanish, so that no cached /etc/hosts outlives them', async () => {
    const run = script(
      'look.sh',
      'while sleep 1; do echo $(grep -c other /etc/hosts) $(getent hosts other | wc -l); done',
    );
    const body = async (sim: ScenarioSim) => {
      await sim.sleep('1500ms');
      sim.kill('other');
      await sim.sleep('1s');
    };
    const { n } = await outputsOf({ n: run, other: 'sleep 1000' }, body, { linux: { vanishingNames: true } });
    expect(n).toEqual(['0 1', '0 0']);
  });

  test('meets TIME_WAIT and a full accept queue as on real Linux, if these choices are on', async () => {
    const n = compile(fileURLToPath(new URL('choices.c', import.meta.url)));
    const printedWith = async (isOn: boolean) =>
      (
        await outputsOf({ n }, (sim) => sim.sleep('10s'), {
          linux: { timeWait: isOn, acceptQueueLimit: isOn },
        })
      ).n;
    expect(await printedWith(true)).toEqual((await runForReal(n)).stdout);
    expect((await printedWith(false))!.join('\n')).toMatch(/^closed first = 0\n.*connected = 4/s);
  });

  test('loses /run and its closed connections in a power failure, but not in a crash', async () => {
    const run = script(
      'server.py',
      `import socket, time
with open("/run/boots", "a") as boots: boots.write("x")
print(open("/var/run/boots").read())
listener = socket.socket()
try:
    listener.bind(("", 7000)); listener.listen()
    client = socket.create_connection(("127.0.0.1", 7000))
    listener.accept()[0].close()
except OSError as error: print(error.strerror)
time.sleep(1000)`,
    );
    const body = async (sim: ScenarioSim) => {
      for (const storage of ['keep', 'lose-unsynced'] as const) {
        await sim.sleep('40s');
        sim.kill('n', { storage });
        sim.restart('n');
      }
      await sim.sleep('1s');
    };
    const { n } = await outputsOf({ n: run }, body, { linux: { timeWait: true } });
    expect(n).toEqual(['x', 'xx', 'Address already in use', 'x']);
  });

  test('gets unsorted directories, short writes and failed syncs, and may abort after the last', async () => {
    const run = script(
      'disk.py',
      `import os, time
for name in "abcdefgh": open("/data/" + name, "a").close()
fd = os.open("/data/a", os.O_WRONLY)
print(os.listdir("/data") == sorted(os.listdir("/data")), os.fstat(fd).st_size)
time.sleep(2)
print(0 < os.write(fd, bytes(20000)) < 20000)
try: os.fsync(fd)
except OSError: os.abort()`,
    );
    const body = async (sim: ScenarioSim) => {
      sim.fault({ disk: { targets: ['n'], 'failed-sync': true } });
      await sim.sleep('4s');
    };
    const { n } = await outputsOf({ n: run }, body, {
      linux: { unsortedDirectories: true },
      disk: { capacity: '10KB' },
    });
    expect(n).toEqual(['False 0', 'True', 'False 0']);
  });

  const goPanic = (reason: string) =>
    `sync(); print("${reason}\\n\\ngoroutine 1 [running]:" + "\\nmain.main()" * 9, file=sys.stderr); sys.exit(2)`;
  const inChild = (rest: string) => `if os.fork() == 0: sync(); ${rest}`;

  test.each([
    ['it panics on purpose, as Go does', goPanic('panic: failed to save'), 'passed'],
    [
      'a child that has got the error has ended',
      `${inChild('sys.exit()')}\nos.wait(); sys.exit(1)`,
      'passed',
    ],
    [
      'it names the error of another process',
      `${inChild('time.sleep(99)')}\ntime.sleep(1); sys.exit("Input/output error")`,
      'passed',
    ],
    ["Go's runtime ends it for a mistake", goPanic('panic: runtime error: index out of range'), 'failed'],
    ["Go's runtime ends it for a fatal error", goPanic('fatal error: concurrent map writes'), 'failed'],
    [
      'only another process has got the error',
      `${inChild('time.sleep(99)')}\ntime.sleep(0.1); sys.exit(1)`,
      'failed',
    ],
  ])('ends after a failed sync, where %s', async (_, ending, verdict) => {
    const run = script(
      'ending.py',
      `import os, sys, time
def sync():
    fd = os.open("/data/a", os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"x")
    try: os.fsync(fd)
    except OSError: pass
time.sleep(0.5)
${ending}`,
    );
    const outputs = outputsOf({ n: run }, async (sim) => {
      sim.fault({ disk: { targets: ['n'], 'failed-sync': true } });
      await sim.sleep('1800ms');
    });
    if (verdict === 'passed') await outputs;
    else await expect(outputs).rejects.toThrow(/exited with status [12]/);
  });

  test.each([
    ['exits with an error', 'sys.exit(1)', 'passed'],
    ['makes a mistake in Python', 'None.peers', 'failed'],
    ['looks up a key that it lacks, in Python', '{}["peers"]', 'failed'],
    ['panics, as Go does', goPanic('panic: no such peer').replace('sync(); ', ''), 'failed'],
    [
      'panics, as Rust does',
      `print("thread 'main' panicked at src/main.rs:1:1:", file=sys.stderr); sys.exit(101)`,
      'failed',
    ],
  ])('has been removed from its cluster, and %s', async (_, ending, verdict) => {
    const run = script(
      'member.py',
      `import socket, sys, time
client = socket.create_server(("", 80)).accept()[0]
client.recv(1000); client.send(b"HTTP/1.1 200 OK\\r\\ncontent-length: 0\\r\\n\\r\\n")
time.sleep(0.1)
${ending}`,
    );
    const operator = { remove: 'DELETE http://{machine}/member', add: 'PUT http://{machine}/member' };
    const removes = async (sim: ScenarioSim) => {
      await sim.sleep('1s');
      sim.fault({ members: { remove: ['z'] } });
      await sim.sleep('1s');
      expect(sim.isUp('z')).toBe(false);
    };
    const options = { operator, replicas: [['x', 'y', 'z']] };
    const outputs = outputsOf({ x: 'sleep 1000', y: 'sleep 1000', z: run }, removes, options);
    if (verdict === 'passed') await outputs;
    else await expect(outputs).rejects.toThrow(/exited with status/);
  });

  test('writes only whole sectors with O_DIRECT, and hears of a failed sync on each open file', async () => {
    const run = script(
      'direct.py',
      `import errno, mmap, os, time
def attempt(call, *args):
    try: call(*args); return "ok"
    except OSError as error: return errno.errorcode[error.errno]
a, b = (os.open("/data/a", os.O_WRONLY | os.O_CREAT | os.O_DIRECT) for _ in "ab")
time.sleep(0.5)
page = memoryview(mmap.mmap(-1, 4096))
print(*(attempt(os.pwrite, a, page[:size], at) for size, at in [(100, 0), (512, 100), (512, 512)]))
print(*(attempt(os.fsync, fd) for fd in (a, b, b)))
time.sleep(1000)`,
    );
    const { n } = await outputsOf({ n: run }, async (sim) => {
      sim.fault({ disk: { targets: ['n'], 'failed-sync': true } });
      await sim.sleep('1s');
    });
    expect(n).toEqual(['EINVAL EINVAL ok', 'EIO EIO ok']);
  });

  test('reaches a Node program at localhost, until the network is partitioned', async () => {
    const server = script(
      'server.cjs',
      "require('net').createServer((socket) => socket.end('hello')).listen(7000)",
    );
    const caller = script(
      'caller.py',
      `import socket, time
while True:
    time.sleep(1)
    try: print(socket.create_connection(("127.0.0.1", 7000), 0.2).recv(9).decode())
    except OSError as error: print(error)`,
    );
    const { n } = await outputsOf({ n: caller, server }, async (sim) => {
      await sim.sleep('1500ms');
      sim.isolate('server');
      await sim.sleep('1s');
    });
    expect(n).toEqual(['hello', 'timed out']);
  });

  test('gets SIGTERM at an orderly stop, and runs no code while it is paused', async () => {
    const run = script('polite.sh', 'trap "echo stopping; exit" TERM; sleep 1; date +%S; sleep 100 & wait');
    const { n } = await outputsOf({ n: run }, async (sim) => {
      await sim.sleep('500ms');
      const pause = sim.pause('n');
      await sim.sleep('3s');
      pause.heal();
      await sim.sleep('1s');
      sim.fault({ restart: { targets: ['n'] } });
      await sim.sleep('200ms');
    });
    expect(n).toEqual(['03', 'stopping']);
  });

  test('that gives up because its disk is full has not crashed, and is started again', async () => {
    const run = script(
      'writer.sh',
      'echo started; while :; do sleep 1; echo more >>/data/log || exit 1; done',
    );
    const { n } = await outputsOf({ n: run }, async (sim) => {
      await sim.sleep('500ms');
      const full = sim.fault({ disk: { targets: ['n'], full: true } });
      await sim.sleep('1s');
      full.heal();
      await sim.sleep('3s');
    });
    expect(n).toEqual(['started', 'started']);
  });
});
