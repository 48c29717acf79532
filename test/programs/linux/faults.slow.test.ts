/** What the faults of the simulated world do to executables. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { assertBody } from '../../results.ts';
import { canRunExecutables, compileText, temporaryFolder, withoutExecutables } from './executables.ts';

/** Runs a body on machines with these commands, and returns what each has printed. */
async function outputsOf(
  commands: Readonly<Record<string, string>>,
  body: (sim: ScenarioSim) => Promise<void>,
) {
  const machines = Object.fromEntries(Object.entries(commands).map(([name, run]) => [name, { run }]));
  let outputs: Record<string, readonly string[]> = {};
  await assertBody({ machines, seeds: ['1'], twice: false }, async (sim) => {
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
  pages[0] = 1;
  msync(pages, 4096, MS_SYNC);
  pages[size - 1] = 1;
  pause();
}`;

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
