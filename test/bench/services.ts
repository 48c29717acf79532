/** The processor time of a fresh server for a seed, side by side with copying its files and starting it plainly. It may be 1.5 times that. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DatabaseSpec } from '../../sim/engine/scenario/machines/spec.ts';
import { kinds } from '../../sim/programs/databases/kinds.ts';
import { serverAccount } from '../../sim/programs/databases/real/temporary.ts';
import { Workspace } from '../../sim/programs/databases/real/workspace.ts';
import { Standalone } from '../../sim/programs/databases/standalone.ts';

/** The same files, no network, and what the server prints when it is ready. */
const plain = {
  postgres: {
    args: [
      '-D',
      '.',
      '-k',
      '.',
      '-h',
      '',
      '-c',
      'shared_buffers=8MB',
      '-c',
      'fsync=off',
      '-c',
      'autovacuum=off',
    ],
    ready: 'ready to accept',
    // It collects its children, whose time then counts.
    signal: 'SIGQUIT',
  },
  redis: {
    args: ['--port', '0', '--unixsocket', 'socket', '--save', ''],
    ready: 'eady to accept',
    signal: 'SIGKILL',
  },
} as const;

const tickMs = 10;

/** Of this process, and of the children that have ended. */
function processorMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * tickMs, 0);
}

async function msEach(runs: number, run: () => unknown): Promise<number> {
  const repeat = async (count: number) => {
    for (let index = 0; index < count; index += 1) await run();
    await sleep(200);
    return processorMs();
  };
  const startMs = await repeat(2);
  return ((await repeat(runs)) - startMs) / runs;
}

export async function services(runs: number): Promise<void> {
  console.log(`${'processor time of a fresh server'.padEnd(34)}simulated     plain`);
  for (const service of ['postgres', 'redis'] as const) {
    const { dialect, installed } = kinds[service];
    const engine = installed();
    const spec: DatabaseSpec = { kind: 'service', service, init: [], settings: {} };
    const image = engine.emptyImage(spec);
    const simulatedMs = await msEach(runs, () => {
      const instance = engine.instantiate(image, spec);
      new Standalone(instance, dialect).server.advance();
      instance.release();
    });
    const { folder } = Workspace.take(image);
    const { args, ready, signal } = plain[service];
    const plainMs = await msEach(runs, async () => {
      execFileSync('sh', ['-c', 'rm -rf copy && cp -a data copy'], { cwd: folder });
      const child = spawn(engine.command!, args, {
        ...serverAccount(),
        cwd: join(folder, 'copy'),
        env: { LC_ALL: 'C' },
      });
      await new Promise<void>((resolve) => {
        for (const stream of [child.stdout, child.stderr])
          stream.on('data', (text) => String(text).includes(ready) && resolve());
      });
      child.kill(signal);
      await once(child, 'exit');
    });
    const times = [simulatedMs, plainMs].map((ms) => `${ms.toFixed(0)} ms`.padStart(10)).join('');
    console.log(`  ${engine.title.padEnd(31)}${times}${(simulatedMs / plainMs).toFixed(2).padStart(8)}×`);
  }
}
