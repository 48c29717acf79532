/** Go programs on the command line: their goroutines, their limits, their reports, and clusters of them. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { exitCodes } from '../../../sim/cli/exit.ts';
import { failureIn, workplace } from '../../cli/skerry.ts';
import { goFixture, hasGo, running, withoutGo } from './installed.ts';

const { folder, write, skerry, start, reported, reportedByProcess } = workplace();
cpSync(goFixture('.'), folder, { recursive: true });

const habit = (name: string, more?: string, count?: number) =>
  write(`${name}.yaml`, running(`go run ./habits ${name}`, more, count));

describe.skipIf(!hasGo)(`Go (${withoutGo})`, () => {
  test.each(['locks', 'atomics'])(
    'an update is lost between two %s in some seeds, and the panic is shown once',
    async (name) => {
      const { code, out } = await skerry('run', habit(name), '--seeds', '40', '--no-shrink');
      expect(code).toBe(1);
      expect(out).toContain('a crashed with panic: an update was lost (habits/main.go:26)');
      expect(out).toMatch(/> +26 \|\s+panic\("an update was lost"\)/);
      expect(out).not.toMatch(/promise|goroutine \d|40 seeds failed/);
    },
  );

  test('a loop that polls lets time pass, one that works takes little, and the pass mentions the missing pre-emption', async () => {
    const { code, out } = await skerry('run', habit('polls'), '--seeds', '2');
    expect([code, out]).toEqual([0, expect.stringMatching(/no pre-emption/i)]);
  });

  test('loops that poll for ever react at once, take few turns, and are named', async () => {
    const file = habit('keeps-polling');
    const { code, out } = await skerry('run', file, '--seeds', '2', '--no-shrink');
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/loops that poll.*main.pollChannel, main.pollLock/s),
    ]);
    expect((await skerry('replay', file, '--seed', '1', '--log', 'a')).out).toContain('answered in time');
  });

  test("giving up because of a package's own stub for WebAssembly is no crash", async () => {
    const { out, error } = await skerry('run', habit('stub'), '--seed', '1');
    expect(out + error).toContain('needs a function that is not implemented on js');
    expect(out).not.toContain('✗');
  });

  test('an earlier message about such a stub does not excuse a later panic', async () => {
    const { out } = await skerry('run', habit('old-stub'), '--seed', '1', '--no-shrink');
    expect(out).toContain('a crashed with panic: a real bug');
  });

  test('a process finds the same memory after a restart as at its first start', async () => {
    const file = habit('litters', 'faults: [{ at: 100ms, kill: { targets: [a] }, restartAfter: 100ms }]');
    const { out } = await skerry('replay', file, '--seed', '1', '--log', 'a');
    const [first, second] = [...out.matchAll(/litter (0x\w+) 0 1/g)].map(([, address]) => Number(address));
    // Each process has its own random numbers, which may move an object a little.
    expect(Math.abs(second! - first!), out).toBeLessThan(10 * 2 ** 20);
  });

  test('a loop that never synchronises is a limit of skerry', async () => {
    const { out, error } = await skerry('run', habit('spins'), '--seed', '1', '--budget', 'event=100ms');
    expect(out + error).toContain('a needs the pre-emption of a goroutine that spins in main.spinBlindly');
    expect(out).not.toContain('✗');
  });

  test('the log of a run that has ended in such a loop says how to see its beginning', async () => {
    const { code, out, error } = await skerry(
      'replay',
      habit('spins'),
      '--seed',
      '1',
      '--budget',
      'event=100ms',
      '--log',
      'a',
    );
    expect(code).not.toBe(exitCodes.usage);
    expect(error).toContain('--until');
    expect(out + error).toContain('main.spinBlindly');
  });

  /** Until package syscall/js has been initialised, a timer that fires makes Go's runtime panic. These programs do not import it. */
  async function checksFailedBy(name: string, code: string): Promise<string[]> {
    write(`bare/${name}/main.go`, `package main\n${code}\n`);
    const { report } = await reported(
      'run',
      write(`${name}.yaml`, running(`./bare/${name}`)),
      '--seed',
      '1',
      '--no-shrink',
    );
    return report.findings.map(({ violations }) => violations[0]!.check);
  }

  test('a busy goroutine is not put to sleep before a timer can wake it', async () => {
    const code = 'import "sync"\nfunc main() { var m sync.Mutex; for range 50_000 { m.Lock(); m.Unlock() } }';
    expect(await checksFailedBy('busy', code)).toEqual([]);
  });

  test('a program that ends before it has cleared its timer is not resumed forever', async () => {
    const code =
      'import _ "unsafe"\n//go:linkname sleep time.Sleep\nfunc sleep(ns int64)\nfunc main() { sleep(1e6) }';
    expect(await checksFailedBy('sleepy', code)).toEqual(['no-uncaught-error']);
  });

  test('a missing system call is named with its line, and is no finding', async () => {
    const { out, error } = await skerry('run', habit('pipe'), '--seeds', '10');
    expect(out + error).toMatch(/a needs os\.Pipe, which skerry does not simulate; .*habits\/main\.go:\d+/s);
    expect(out).not.toContain('✗');
  });

  test('a deadlock is a finding', async () => {
    const { out } = await skerry('run', habit('deadlock'), '--seed', '1', '--no-shrink');
    expect(out).toContain('a crashed with fatal error: all goroutines are asleep - deadlock!');
  });

  test('a program may give up when its disk fails', async () => {
    const { out, code } = await skerry(
      'run',
      habit('writes', 'faults: [{ at: 200ms, for: 300ms, disk: { targets: all, full: true } }]'),
      '--seed',
      '1',
    );
    expect(code, out).toBe(0);
  });

  test('a program that waits for SIGTERM gets it', async () => {
    const scenario = habit('stops', 'faults: [{ at: 200ms, restart: { targets: all, how: stop } }]');
    expect((await skerry('replay', scenario, '--seed', '1', '--log', 'a')).out).toContain(
      'stdout: got terminated',
    );
  });

  test('lines of JSON expose state, log events and report facts', async () => {
    const states = await skerry(
      'run',
      habit('leads', 'faults: []\nchecks: [converges: leader]', 2),
      '--seed',
      '1',
      '--no-shrink',
    );
    expect(states.out).toMatch(/Diverged replicas: .*a1.*a2/s);
    const facts = await skerry(
      'run',
      habit('leads', 'faults: []\nchecks: [election-safety]', 2),
      '--seed',
      '1',
      '--no-shrink',
    );
    expect(facts.out).toMatch(/Two leaders: .*elected \(term 1\)/s);
  });

  test('init finds a cluster in a Procfile, whose failure replays in another process and notices a new binary', async () => {
    const nodes = [3001, 3002, 3003].map((port) => `localhost:${port}`);
    write(
      'Procfile',
      nodes.map((node, at) => `node${at + 1}: ./store -address ${node} -nodes ${nodes}`).join('\n'),
    );
    const { code, out } = await skerry('init');
    expect([code, out]).toEqual([0, expect.stringContaining('only for peers: POST /replicate')]);
    const { machines, workload } = parse(readFileSync(join(folder, 'skerry.yaml'), 'utf8'));
    expect(machines.node2).toEqual({ run: './store', args: ['-address', nodes[1], '-nodes', nodes.join()] });
    expect(workload.requests.put.refused).toEqual({ status: 503, text: 'not the leader' });

    const brief = ['--set', 'duration=1s', '--set', 'recovery=1s', '--set', 'checks=[linearizable]'];
    const file = failureIn((await reportedByProcess('run', '--bail', '--no-shrink', ...brief)).report);
    const { program } = JSON.parse(readFileSync(join(folder, file), 'utf8'));
    expect(program.builds).toEqual({
      './store': { compiler: expect.stringMatching(/^go1\./), hash: expect.stringMatching(/^\w{64}$/) },
    });
    const replayed = await start(['replay', file, '--no-shrink']).ended;
    expect([replayed.code, replayed.error]).toEqual([1, '']);
    expect(replayed.out.match(/stderr: /g)?.length ?? 0).toBeLessThan(5);

    write('store/main.go', readFileSync(goFixture('store/main.go'), 'utf8').replace('handling', 'serving'));
    expect((await start(['replay', file, '--until', '1ms']).ended).error).toContain(
      'the binary of ./store had the hash',
    );
  });

  test('a solution for Maelstrom is simulated, and may use a service during init', async () => {
    const words =
      'maelstrom test -w echo --bin . --node-count 2 --time-limit 2 --seeds 5 --check-determinism';
    const { code, out } = await start(words.split(' '), {}, 'echo').ended;
    expect([code, out]).toEqual([0, expect.stringMatching(/no pre-emption/i)]);
    // The machine of Maelstrom's services is none of them.
    expect(out).toContain('2 servers');
  });

  test('init writes a client in Go, which is inconclusive with its blanks, and shows a bug once they are filled in', async () => {
    const scenario = write('rpc.yaml', 'machines: { node: { run: ./cmd/server, count: 3 } }\n');
    const { out } = await skerry('init', scenario);
    expect(out).toContain('Fill in the calls in rpc-client/calls.go');
    expect(parse(readFileSync(join(folder, scenario), 'utf8')).workload).toEqual({
      type: 'kv',
      run: './rpc-client',
    });
    const brief = [
      '--seed',
      '1',
      '--no-shrink',
      '--set',
      'nemesis={ faults: [pause] }',
      '--set',
      'duration=1s',
      '--set',
      'workload.keys=3',
      '--set',
      'checks=[linearizable]',
    ];
    const unfilled = await skerry('run', scenario, ...brief);
    expect([unfilled.code, unfilled.out]).toEqual([2, expect.stringMatching(/panic: TODO.*calls\.go:\d+/s)]);

    write('rpc-client/calls.go', readFileSync(goFixture('calls.go.txt'), 'utf8'));
    expect((await skerry('run', scenario, ...brief)).code).toBe(0);
    const { report } = await reported('run', scenario, ...brief, '--set', 'workload.env.BUG=any shard');
    expect(report.findings[0]?.violations[0]?.check).toBe('linearizable');
  });

  test('TLS between a client file and a Go server is a limit of skerry', async () => {
    write(
      'secure.mjs',
      `import { once } from 'node:events';
      import { connect } from 'node:tls';
      export const get = () => once(connect({ host: 'node1', port: 443, rejectUnauthorized: false }), 'secureConnect').then(() => null);
      export const put = get;`,
    );
    const scenario =
      'machines: { node: { run: ./cmd/server, count: 2 } }\nworkload: { type: kv, run: ./secure.mjs }\n';
    const { code, out, error } = await skerry('run', write('secure.yaml', scenario), '--seed', '1');
    expect([code, out + error]).toEqual([
      exitCodes.unsupported,
      expect.stringContaining('TLS between Go and JavaScript'),
    ]);
  });
});
