import { expect, test } from 'vitest';
import { LeaderRoute, Redirection } from '../../../../protocols/building-blocks/log/route.ts';
import type { Host } from '../../../../protocols/host.ts';
import type { RaftWire } from '../../../../protocols/raft/messages.ts';

const write = { session: 's1', seq: 3, relay: false, operation: { op: 'put', key: 'x', value: 1 } } as const;

const follower = () => {
  let now = 0;
  const host = { id: 'n2', clock: { elapsed: () => now } } as unknown as Host<RaftWire>;
  const redirection = new Redirection(host, { attemptTimeout: 100, requestTimeout: 1000 });
  return { redirection, at: (ms: number) => (now = ms) };
};

test('a server remembers each attempt that it has refused for certain', async () => {
  const { redirection, at } = follower();
  at(2001);
  expect(await redirection.reply('write', { ...write, attempt: 1 }, 'n1')).toMatchObject({ definite: true });
  expect(redirection.hasRefused({ ...write, attempt: 1 })).toBe(true);
  expect(redirection.hasRefused({ ...write, attempt: 2 }), 'a retry').toBe(false);
  expect(redirection.hasRefused({ ...write, seq: 4, attempt: 1 }), 'the next write').toBe(false);
});

test('a server that may have accepted a copy while it led refuses nothing for certain', async () => {
  const { redirection, at } = follower();
  at(5000);
  redirection.deposed();
  at(7000);
  expect(await redirection.reply('write', { ...write, attempt: 1 }, 'n1')).toMatchObject({ definite: false });
  expect(redirection.hasRefused({ ...write, attempt: 1 })).toBe(false);
});

test('a client reaches the members although a removed server names another one as the leader', async () => {
  const leaderAt: Record<string, string | null> = { n1: null, n2: 'n1' };
  const asked: string[] = [];
  let now = 0;
  const sleep = async (ms: number) => {
    now += ms;
  };
  const host = {
    id: 'c1',
    clock: { elapsed: () => now, sleep },
    random: { below: () => 0 },
    call: async (server: string) => {
      asked.push(server);
      const leader = leaderAt[server];
      return leader === undefined ? { status: 'done' } : { status: 'not leader', leader, definite: true };
    },
  } as unknown as Host<RaftWire>;
  const options = { attemptTimeout: 100, requestTimeout: 1000 };
  const route = new LeaderRoute<RaftWire>(host, ['n1', 'n2', 'n3'], options);
  const request = { change: 'remove', server: 'n1', index: 0, term: 0 } as const;
  expect(await route.request('change', request, route.deadline())).toEqual({ status: 'done' });
  expect(asked).toEqual(['n1', 'n2', 'n1', 'n3']);
});
