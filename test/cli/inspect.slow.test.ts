/** Debugging a run: breakpoints, pauses, and what protocols print. */
import { readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DebuggerClient } from './debugger-client.ts';
import { readOnlyStore, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, start, skerry } = workplace('built');

const ticker = `interface Count {
  ticks: number;
}
async function program(host: any): Promise<void> {
  const count: Count = { ticks: 0 };
  for (const _ of [1, 2, 3]) {
    await host.clock.sleep(500);
    count.ticks += 1;
    console.log('tick', count);
  }
}
export const protocol = {
  name: 'ticker', about: 'Counts.', guarantee: 'None.', options: {}, clients: {},
  roles: { node: { prefix: 'n', count: 1, program: () => program } },
};
`;
write('ticker.ts', ticker);
write('ticker.yaml', scenario('./ticker.ts', { nodes: '1' }).replace(/^(workload|checks).*\n/gm, ''));
write(
  'timer.ts',
  `type Count = number;
let ticks: Count = 0;
setInterval((): void => {
  ticks += 1;
}, 500);
`,
);
write('timer.yaml', 'schema: 1\nname: timer\nmachines: { app: ./timer.ts }\nduration: 3s\nrecovery: 1s\n');

const printed = [1, 2, 3].map((ticks) =>
  expect.stringMatching(`^\\d\\.\\d{3}s  n1  tick { ticks: ${ticks} }$`),
);
const ticksIn = (text: string) => text.split('\n').filter((line) => line.includes('tick {'));

async function debugged(...words: readonly string[]) {
  const { child, ended } = start(['replay', ...words, '--seed', '1'], { NODE_OPTIONS: '--inspect-port=0' });
  onTestFinished(() => void child.kill('SIGKILL'));
  const client = await DebuggerClient.attach(child);
  const sourceMaps = new Map<string, string>();
  client.on('Debugger.scriptParsed', ({ scriptId, sourceMapURL }) => sourceMaps.set(scriptId, sourceMapURL));
  await client.call('Debugger.enable');
  return { client, child, ended, sourceMaps };
}

// Node opens the port just before it begins to wait. On a busy computer, this client may be quick enough to be missed, so a test gets a second attempt.
describe('replay with a debugger', { timeout: 120_000, retry: 1 }, () => {
  test('stops at a breakpoint in a protocol, and shows its TypeScript', async () => {
    const { client, ended, sourceMaps } = await debugged('ticker.yaml', '--inspect');
    await client.call('Debugger.setBreakpointByUrl', { urlRegex: '^file:.*/ticker\\.ts$', lineNumber: 7 });
    const frame = await client.nextPause('Runtime.runIfWaitingForDebugger');
    expect(frame.location).toMatchObject({ lineNumber: 7, columnNumber: 4 });
    const map = JSON.parse(atob(sourceMaps.get(frame.location.scriptId)!.split(',')[1]!));
    expect(map.sourcesContent).toEqual([ticker]);
    expect(new SourceMap(map).findEntry(7, 4)).toMatchObject({ originalLine: 7, originalColumn: 4 });
    expect(await client.valueIn(await client.nextPause('Debugger.resume'), 'count.ticks')).toBe(1);
    client.detach();
    const { out, error } = await ended;
    expect(ticksIn(out + error)).toEqual(printed);
  });

  test('runs if the debugger attaches at once, although the protocol takes long to load', async () => {
    write('slow.ts', `for (let left = 5e8; left > 0; left -= 1);\n${ticker}`);
    write('slow.yaml', readFileSync(join(folder, 'ticker.yaml'), 'utf8').replace('ticker.ts', 'slow.ts'));
    const { client, ended } = await debugged('slow.yaml', '--pause-at', '1s');
    await client.nextPause('Runtime.runIfWaitingForDebugger');
    client.detach();
    expect((await ended).error).toContain('paused at 1.');
  });

  test('pauses in an ordinary program at a time, and then stops at a breakpoint', async () => {
    const { client, ended } = await debugged('timer.yaml', '--pause-at', '1.2s');
    const frame = await client.nextPause('Runtime.runIfWaitingForDebugger');
    expect(frame.location.lineNumber).toBe(3);
    expect(await client.valueIn(frame, 'ticks')).toBe(2);
    const place = { urlRegex: '/timer\\.ts$', lineNumber: 3, condition: 'ticks === 5' };
    await client.call('Debugger.setBreakpointByUrl', place);
    expect(await client.valueIn(await client.nextPause('Debugger.resume'), 'ticks')).toBe(5);
    client.detach();
    expect((await ended).error).toMatch(/paused at 1\.5\d\ds on app/);
  });

  test('pauses in the step of the counterexample that has the time, also if the seed must be shrunk first', async () => {
    write('wrong.mjs', readOnlyStore('7'));
    const workload = '{ type: kv, clients: 2, rate: 20, keys: 1, puts: 0, cas: 0, deletes: 0 }';
    write('wrong.yaml', scenario('./wrong.mjs', { nodes: '1', workload }));
    const { out } = await skerryIn(folder, ['replay', 'wrong.yaml', '--seed', '1']);
    const [, time] = /^ +(\d\.\d{3}s) /m.exec(out)!;
    const { client, ended } = await debugged('wrong.yaml', '--pause-at', time!);
    await client.nextPause('Runtime.runIfWaitingForDebugger');
    client.detach();
    expect((await ended).error).toMatch(/paused at .* on n1/);
  });

  test('pauses at an event of the trace, where Ctrl-C ends it', async () => {
    const { out } = await skerry('replay', 'ticker.yaml', '--seed', '1', '--trace', 'trace.ndjson');
    expect(ticksIn(out)).toEqual(printed);
    const lines = readFileSync(join(folder, 'trace.ndjson'), 'utf8').split('\n');
    const seq = lines.findIndex((line) => line.includes('ticks: 3'));
    const { client, child, ended } = await debugged('ticker.yaml', '--pause-at', String(seq));
    const frame = await client.nextPause('Runtime.runIfWaitingForDebugger');
    expect(await client.valueIn(frame, 'count.ticks')).toBe(2);
    child.kill('SIGINT');
    await ended;
    expect(child.signalCode).toBe('SIGINT');
  });
});

test('a sweep shows what a protocol prints once', { timeout: 120_000 }, async () => {
  const { out, error } = await skerry('run', 'ticker.yaml', '--seeds', '3', '--jobs', '1');
  expect(ticksIn(out + error)).toEqual(printed);
});
