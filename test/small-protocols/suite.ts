/** Small protocols that run unchanged on real sockets and in the simulator. */
import { describe, expect, test } from 'vitest';
import type { HostId, ReplyOf } from '../../protocols/host.ts';
import { type Control, type Lab, type LooseHost, persist, until } from '../contract/lab.ts';
import { coordinator, dyingAfter, participant } from './commit.ts';
import { acquire, type LeaseWire, leaseMs, lockServer, store } from './lease.ts';
import { raftServer } from './raft.ts';

interface RaftView {
  readonly role: string;
  readonly term: number;
  readonly committed: number;
  readonly log: readonly { readonly command: string }[];
}

export function probes(name: string, makeLab: () => Lab): void {
  describe(`protocols ${name}`, () => {
    test('Raft keeps acknowledged commands when its leader crashes', () => raftCounterexample(makeLab()));
    test('a coordinator that crashes between two sends leaves participants in doubt', () =>
      commitCounterexample(makeLab()));
    test('a holder that was paused for longer than its lease still writes', () =>
      leaseCounterexample(makeLab(), false));
    test('a fencing token rejects the late write', () => leaseCounterexample(makeLab(), true));
  });
}

async function raftCounterexample(lab: Lab): Promise<void> {
  const ids: HostId[] = ['n1', 'n2', 'n3'];
  const servers = Object.fromEntries(ids.map((id) => [id, raftServer]));
  await lab.play(servers, async (host, control) => {
    const view = (id: HostId) => control.view(id) as RaftView | undefined;
    const acknowledged: string[] = [];
    const submit = (command: string) =>
      until(host, `'${command}' to be committed`, async () => {
        for (const id of ids) {
          const isDone = await host.call(id, 'submit', { command }, { timeoutMs: 400 }).catch(() => false);
          if (isDone) return acknowledged.push(command);
        }
        return 0;
      });
    const committedBy = (id: HostId) => {
      const { log, committed } = view(id)!;
      return log.slice(0, committed).map(({ command }) => command);
    };

    for (const command of ['a', 'b', 'c']) await submit(command);
    const leader = await until(host, 'a leader', () => ids.find((id) => view(id)?.role === 'leader'));
    control.kill(leader);
    for (const command of ['d', 'e']) await submit(command);
    control.restart(leader);
    await submit('f');
    await until(host, 'all to have caught up', () =>
      ids.every((id) => (view(id)?.log.length ?? 0) > 5 && committedBy(id).includes('f')),
    );

    const longest = ids.map(committedBy).sort((a, b) => b.length - a.length)[0]!;
    for (const id of ids) expect(longest.slice(0, committedBy(id).length)).toEqual(committedBy(id));
    // A command that was retried after an unknown outcome may appear twice.
    expect([...new Set(longest)].sort()).toEqual(acknowledged);
  });
}

async function commitCounterexample(lab: Lab): Promise<void> {
  let control: Control | undefined;
  let lives = 0;
  let hasDied = false;
  const n1 = (host: LooseHost) => {
    lives += 1;
    if (lives > 1) return coordinator(host);
    return coordinator(
      dyingAfter(host, 'commit', 2, () => {
        hasDied = true;
        control!.kill('n1');
      }),
    );
  };
  await lab.play({ n1, n2: participant, n3: participant, n4: participant }, async (host, given) => {
    control = given;
    const states = () =>
      ['n2', 'n3', 'n4'].map((id) => (given.view(id) as { states: Record<string, string> }).states.t1);
    // The coordinator crashes before it can reply.
    await until(host, 'the death of the coordinator', () =>
      host.call('n1', 'begin', { transaction: 't1' }, { timeoutMs: 500 }).then(
        () => false,
        () => hasDied,
      ),
    );
    await until(host, 'two commits', () => states().filter((state) => state === 'committed').length === 2);
    await host.clock.sleep(300);
    expect(states()).toEqual(['committed', 'committed', 'prepared']);
    given.restart('n1');
    expect(await persist(host, 'n1', 'begin', { transaction: 't1' })).toBe(true);
    await until(host, 'the end of the doubt', () => states()[2] === 'committed');
  });
}

async function leaseCounterexample(lab: Lab, isFenced: boolean): Promise<void> {
  const holder = { file: new URL('./lease.ts', import.meta.url), name: 'holder' };
  const written = await lab.play<ReplyOf<LeaseWire, 'written'>>(
    { n1: lockServer, n2: store(isFenced) },
    async (host, control) => {
      await until(host, 'c2 to begin its work', () => (control.view('n2') as { hasBegun: boolean }).hasBegun);
      control.pause('c2', leaseMs * 3);
      const lock = await acquire(host);
      expect(lock.token).toBe(2);
      await host.call('n2', 'write', { token: lock.token, value: 'c1' }, { timeoutMs: 1000 });
      await host.clock.sleep(leaseMs * 4);
      return await host.call('n2', 'written', null, { timeoutMs: 1000 });
    },
    { c2: holder },
  );
  const tokens = written.map(({ token }) => token);
  if (isFenced) expect(tokens).toEqual([2]);
  else expect(tokens).toEqual([2, 1]);
}
