/** What each rule prevents: one real server among scripted peers, first as it ships, then with one rule replaced. */
import { describe, expect, test } from 'vitest';
import type { Entry } from '../../../protocols/building-blocks/log/entry.ts';
import type { Snapshot } from '../../../protocols/building-blocks/log/snapshot.ts';
import type { Host, HostId } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { PrimarySecondaryView } from '../../../protocols/replication/main.ts';
import type {
  PrimarySecondaryWire,
  ReplicateReply,
  ReplicateRequest,
} from '../../../protocols/replication/primary-secondary/messages.ts';
import {
  type PrimarySecondaryOptions,
  primarySecondaryOptions,
} from '../../../protocols/replication/primary-secondary/options.ts';
import { quorumsOf } from '../../../protocols/replication/primary-secondary/quorums.ts';
import { type Rules, soundRules } from '../../../protocols/replication/primary-secondary/rules.ts';
import { primarySecondaryServer } from '../../../protocols/replication/primary-secondary/server.ts';
import { type Control, type LooseHost, until } from '../../contract/lab.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';
import { snapshotAfter } from '../building-blocks/log/logs.ts';

/** A server played by the test: it agrees to everything, and replies to entries as the test says. */
interface ScriptedPeer {
  host: Host<PrimarySecondaryWire>;
  end: { lastIndex: number; lastTerm: number };
  agreesToFailover: boolean;
  promotedTo: number;
  onReplicate: (request: ReplicateRequest) => ReplicateReply | Promise<ReplicateReply>;
}

interface Stage {
  readonly control: Control;
  readonly c1: LooseHost;
  readonly n2: ScriptedPeer;
  readonly n3: ScriptedPeer;
  readonly view: () => PrimarySecondaryView;
}

type Act<T> = (stage: Stage) => Promise<T>;

const silence = new Promise<never>(() => {});
const accept = (request: ReplicateRequest): ReplicateReply => ({
  epoch: request.epoch,
  incarnation: 1,
  accepted: true,
  conflictTerm: 0,
  conflictIndex: 0,
});

function stage<T>(
  rules: Partial<Rules>,
  options: Partial<PrimarySecondaryOptions>,
  act: Act<T>,
  seed = 'stage',
): Promise<T> {
  const defaults = defaultsOf(primarySecondaryOptions);
  const peers: Record<HostId, ScriptedPeer> = {};
  const scripted = (loose: LooseHost) => {
    const host = loose as unknown as Host<PrimarySecondaryWire>;
    const self: ScriptedPeer = {
      host,
      end: { lastIndex: 0, lastTerm: 0 },
      agreesToFailover: true,
      promotedTo: 0,
      onReplicate: accept,
    };
    peers[host.id] = self;
    host.on('suspect', ({ epoch }) => ({ agrees: self.agreesToFailover, epoch: epoch - 1 }));
    const members = { voters: host.peers, earlier: [] };
    host.on('promise', ({ epoch }) => ({ granted: true, epoch, end: { ...self.end, ...members } }));
    host.on('promote', ({ epoch }) => {
      self.promotedTo = epoch;
      return { accepted: true };
    });
    host.on('replicate', (request) => self.onReplicate(request));
  };
  const program = primarySecondaryServer({ ...defaults, ...options }, { ...soundRules, ...rules });
  return simulatedLab(seed, noDuplicates).play(
    { n1: program, n2: scripted, n3: scripted },
    async (c1, control) => {
      const view = () => control.view('n1') as PrimarySecondaryView;
      await until(c1, 'recovery', view);
      return act({ control, c1, n2: peers.n2!, n3: peers.n3!, view });
    },
  );
}

const timeoutMs = 1000;
/** For tests in which scripted peers lead: n1 starts no failovers, and soon misses its primary. */
const meek = { failoverTimeout: 400 };
const atOnce: Partial<Rules> = { persistEntries: async (journal) => void journal.sync() };
const seeds = Array.from({ length: 8 }, (_, at) => `seed ${at}`);

const entry = (term: number): Entry => ({ term, command: { kind: 'noop' } });
const replicate = (primary: ScriptedPeer, request: Partial<ReplicateRequest>) =>
  primary.host.call(
    'n1',
    'replicate',
    { epoch: 1, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0, ...request },
    { timeoutMs },
  );
const promise = (coordinator: ScriptedPeer, epoch: number) =>
  coordinator.host.call('n1', 'promise', { epoch }, { timeoutMs });
const promote = (coordinator: ScriptedPeer, epoch: number) =>
  coordinator.host.call('n1', 'promote', { epoch }, { timeoutMs });

async function restart({ control, c1, view }: Stage): Promise<void> {
  control.kill('n1');
  control.restart('n1');
  await until(c1, 'recovery', view);
}

/** Until n1 has heard no primary for the failover timeout. The scripted peers keep it from coordinating a failover itself. */
function quiet({ c1, n2, n3 }: Stage): Promise<void> {
  for (const scripted of [n2, n3]) scripted.agreesToFailover = false;
  return c1.clock.sleep(meek.failoverTimeout + 2);
}

describe('a server that has promised an epoch stores nothing from the primary of an earlier one', () => {
  const act: Act<boolean> = async (stage) => {
    await quiet(stage);
    expect(await promise(stage.n2, 5)).toMatchObject({ granted: true, epoch: 5 });
    return (await replicate(stage.n3, { epoch: 4, entries: [entry(4)] })).accepted;
  };
  test('as it ships', async () => expect(await stage({}, meek, act)).toBe(false));
  test('with the rule replaced', async () =>
    expect(await stage({ isStale: () => false }, meek, act)).toBe(true));
});

describe('a promise survives a restart', () => {
  const inMemory: Partial<Rules> = {
    persistPledge: async (file, pledge) => void soundRules.persistPledge(file, pledge),
  };
  const act: Act<boolean> = async (stage) => {
    await quiet(stage);
    expect(await promise(stage.n2, 5)).toMatchObject({ granted: true });
    await restart(stage);
    return (await replicate(stage.n3, { epoch: 4, entries: [entry(4)] })).accepted;
  };
  const deceived = async (rules: Partial<Rules>) =>
    (await Promise.all(seeds.map((seed) => stage(rules, meek, act, seed)))).includes(true);
  test('as it ships', async () => expect(await deceived({})).toBe(false));
  test('with the rule replaced', async () => expect(await deceived(inMemory)).toBe(true));
});

describe('a server is primary of an epoch only once, even after a restart', () => {
  const inMemory: Partial<Rules> = {
    persistPledge: (file, pledge) => soundRules.persistPledge(file, { ...pledge, taken: false }),
  };
  const act: Act<boolean> = async (stage) => {
    await quiet(stage);
    await promise(stage.n2, 5);
    expect(await promote(stage.n2, 5)).toEqual({ accepted: true });
    await until(stage.c1, 'the office', () => stage.view().role === 'primary');
    await restart(stage);
    return (await promote(stage.n2, 5)).accepted;
  };
  test('as it ships', async () => expect(await stage({}, meek, act)).toBe(false));
  test('with the rule replaced', async () => expect(await stage(inMemory, meek, act)).toBe(true));
});

describe('what a secondary has acknowledged survives a restart', () => {
  const act: Act<boolean> = async (stage) => {
    expect(await replicate(stage.n2, { entries: [entry(1)] })).toMatchObject({ accepted: true });
    await restart(stage);
    return stage.view().log.lastIndex === 1;
  };
  const kept = async (rules: Partial<Rules>) =>
    !(await Promise.all(seeds.map((seed) => stage(rules, meek, act, seed)))).includes(false);
  test('as it ships', async () => expect(await kept({})).toBe(true));
  test('with the rule replaced', async () => expect(await kept(atOnce)).toBe(false));
});

describe('a server tells a coordinator the end of its log only once that is durable', () => {
  const act: Act<boolean> = async (stage) => {
    const { c1, n2, n3, view } = stage;
    void replicate(n3, { entries: [entry(1)] }).catch(() => {});
    // Much less than a write takes.
    while (view().log.lastIndex === 0) await c1.clock.sleep(0.1);
    const { end } = await promise(n2, 5);
    expect(end).toMatchObject({ lastIndex: 1, lastTerm: 1 });
    await restart(stage);
    return view().log.lastIndex === 1;
  };
  const many = Array.from({ length: 40 }, (_, at) => `seed ${at}`);
  const kept = async (rules: Partial<Rules>) =>
    !(await Promise.all(many.map((seed) => stage(rules, meek, act, seed)))).includes(false);
  test('as it ships', async () => expect(await kept({})).toBe(true));
  test('with the rule replaced', async () => expect(await kept(atOnce)).toBe(false));
});

describe('a server does not promise an epoch', () => {
  test('while it hears a primary', () =>
    stage({}, meek, async (stage) => {
      await quiet(stage);
      await replicate(stage.n3, {});
      expect(await promise(stage.n2, 5)).toMatchObject({ granted: false, epoch: 1 });
      expect(await stage.n2.host.call('n1', 'suspect', { epoch: 5 }, { timeoutMs })).toMatchObject({
        agrees: false,
      });
      await quiet(stage);
      expect(await promise(stage.n2, 5)).toMatchObject({ granted: true });
    }));
  test('for as long after a restart, because it may have heard one just before', async () => {
    const act: Act<boolean> = async (stage) => {
      await restart(stage);
      expect(await promise(stage.n2, 5)).toMatchObject({ granted: false });
      await quiet(stage);
      return (await promise(stage.n2, 5)).granted;
    };
    // With some seeds, n1 has started a failover of its own by then.
    const granted: boolean[] = [];
    for (const seed of seeds)
      granted.push(await stage({}, meek, (given) => quiet(given).then(() => act(given)), seed));
    expect(granted).toContain(true);
  });
});

describe('a failover makes the server with the freshest log primary', () => {
  const act: Act<number> = async ({ c1, n2, n3, view }) => {
    n2.end = { lastIndex: 3, lastTerm: 0 };
    n3.end = { lastIndex: 3, lastTerm: 0 };
    await until(
      c1,
      'a failover',
      () => view().epoch > 0 && (view().role === 'primary' || n2.promotedTo + n3.promotedTo > 0),
    );
    return n2.promotedTo + n3.promotedTo;
  };
  test('as it ships', async () => expect(await stage({}, {}, act)).toBeGreaterThan(0));
  test('with the rule replaced', async () =>
    expect(await stage({ freshest: (ends) => [...ends.keys()][0]! }, {}, act)).toBe(0));
});

describe('a write is acknowledged when enough secondaries have stored it', () => {
  /** How many secondaries must reply. */
  const needed = (options: Partial<PrimarySecondaryOptions>, rules: Partial<Rules> = {}) =>
    stage(rules, options, async ({ c1, n2, n3, view }) => {
      for (const scripted of [n2, n3])
        scripted.onReplicate = (request) => (request.entries.length > 0 ? silence : accept(request));
      await until(c1, 'the office', () => view().role === 'primary');
      for (const [count, scripted] of [n2, n3, undefined].entries()) {
        await c1.clock.sleep(120);
        if (view().commitIndex > 0) return count;
        if (scripted !== undefined) scripted.onReplicate = accept;
      }
      return 3;
    });
  test('synchronous: both', async () =>
    expect(await needed({ mode: 'synchronous', failoverTimeout: 600 })).toBe(2));
  test('semi-synchronous: enough for a majority', async () => expect(await needed({})).toBe(1));
  test('semi-synchronous: as many as asked for', async () =>
    expect(await needed({ acknowledgements: 2 })).toBe(2));
  test('asynchronous: none', async () => expect(await needed({ mode: 'asynchronous' })).toBe(0));
  test('with the rule replaced', async () => {
    const alone: Partial<Rules> = {
      quorums: (options, servers) => ({ ...quorumsOf(options, servers), acknowledgements: 0 }),
    };
    expect(await needed({}, alone)).toBe(0);
  });
});

describe('a primary answers reads only after enough other servers have confirmed it', () => {
  const act: Act<string> = async ({ c1, n2, n3, view }) => {
    await until(c1, 'an acknowledgement', () => view().commitIndex === 1);
    // From now on they might follow another primary.
    n2.onReplicate = n3.onReplicate = () => silence;
    return (await c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs })).status;
  };
  test('as it ships', async () => expect(await stage({}, {}, act)).toBe('not leader'));
  test('with the rule replaced', async () =>
    expect(await stage({ leadershipConfirmed: () => true }, {}, act)).toBe('value'));
});

describe('a primary answers reads alone during its lease, which ends before there can be another primary', () => {
  const leased = { reads: 'leased', driftPpm: 0, failoverTimeout: 300, heartbeatInterval: 20 };
  const readAfter =
    (ms: number): Act<string> =>
    async ({ c1, n2, n3, view }) => {
      await until(c1, 'an acknowledgement', () => view().commitIndex === 1);
      n2.onReplicate = n3.onReplicate = () => silence;
      await c1.clock.sleep(ms);
      return (await c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs: 2000 })).status;
    };
  test('while it lasts', async () => expect(await stage({}, leased, readAfter(200))).toBe('value'));
  test('when it is over', async () => expect(await stage({}, leased, readAfter(350))).toBe('not leader'));
  test('with the rule replaced', async () =>
    expect(await stage({ leaseMs: () => 1e6 }, leased, readAfter(350))).toBe('value'));
});

describe('a server removes entries that its new primary does not have', () => {
  const put = (term: number, value: number): Entry => ({
    term,
    command: { kind: 'write', session: '1.1', seq: value, operation: { kind: 'put', key: 'x', value } },
  });
  const tail = { entries: [entry(1), put(1, 1), put(1, 2)], commitIndex: 1 };

  test('after the last index at which the logs agree', () =>
    stage({}, meek, async ({ n2, n3, view }) => {
      await replicate(n2, tail);
      await replicate(n3, { epoch: 2, prevIndex: 1, prevTerm: 1, entries: [entry(2)] });
      expect(view().log.lastIndex).toBe(2);
      expect(view().log.termAt(2)).toBe(2);
      expect(view().statistics).toMatchObject({ entriesCut: 2, acknowledgedCut: 0 });
    }));

  test('also from its state, if it had applied them', () =>
    stage({}, { ...meek, mode: 'asynchronous' }, async ({ n2, n3, view }) => {
      await replicate(n2, { entries: [entry(1)], commitIndex: 1 });
      const { stateHash } = view();
      await replicate(n2, {
        ...tail,
        entries: [entry(1), { term: 1, command: { kind: 'register' } }],
        commitIndex: 2,
      });
      expect(view().stateHash).not.toBe(stateHash);
      await replicate(n3, { epoch: 2, prevIndex: 1, prevTerm: 1, entries: [entry(2)], commitIndex: 2 });
      expect(view()).toMatchObject({ commitIndex: 2, lastApplied: 2, stateHash });
      expect(view().statistics).toMatchObject({ entriesCut: 1, acknowledgedCut: 1 });
    }));

  test('and says where its log differs, so that the primary can go back', () =>
    stage({}, meek, async ({ n2, n3 }) => {
      await replicate(n2, tail);
      const short = await replicate(n3, { epoch: 2, prevIndex: 7, prevTerm: 2, entries: [] });
      expect(short).toMatchObject({ epoch: 2, accepted: false, conflictTerm: 0, conflictIndex: 4 });
      const other = await replicate(n3, { epoch: 2, prevIndex: 3, prevTerm: 2, entries: [] });
      expect(other).toMatchObject({ epoch: 2, accepted: false, conflictTerm: 1, conflictIndex: 1 });
    }));
});

describe('snapshots', () => {
  const small = { snapshotEntries: 2 };
  const put = (seq: number, term = 1): Entry => ({
    term,
    command: { kind: 'write', session: '1.1', seq, operation: { kind: 'put', key: 'x', value: seq } },
  });
  const log: Entry[] = [
    { term: 1, command: { kind: 'register' } },
    ...[1, 2, 3, 4, 5].map((seq) => put(seq)),
  ];
  const full = { entries: log, commitIndex: 6 };
  const install = (
    { view }: Stage,
    primary: ScriptedPeer,
    epoch: number,
    entries: readonly Entry[],
    incarnation = view().incarnation,
  ) => {
    const request = { ...snapshotAfter(entries, ['n1', 'n2', 'n3']), epoch, incarnation };
    return primary.host.call('n1', 'install', request, { timeoutMs });
  };
  const other = [...log.slice(0, 2), put(8, 2), put(9, 2)];

  test('a primary sends one to a secondary that needs entries which it has discarded', () =>
    stage({}, small, async ({ c1, n2, n3, view }) => {
      let installed = '';
      n3.host.on('install', ({ epoch, text, length }) => {
        installed = text;
        return { epoch, received: length };
      });
      n2.onReplicate = accept;
      n3.onReplicate = () => silence;
      await until(c1, 'the office', () => view().role === 'primary');
      const { session } = await c1.call('n1', 'register', { relay: false }, { timeoutMs });
      for (let seq = 1; seq <= 8; seq++) {
        const operation = { kind: 'put', key: 'x', value: seq };
        await c1.call('n1', 'write', { session, seq, operation, relay: false }, { timeoutMs });
      }
      await until(c1, 'compaction', () => view().log.firstIndex > 2);
      // It has nothing until it is sent a snapshot.
      n3.onReplicate = (request) =>
        installed !== '' ? accept(request) : { ...accept(request), accepted: false, conflictIndex: 1 };
      await until(c1, 'the snapshot', () => installed !== '');
      expect((JSON.parse(installed) as Snapshot).state.sessions).toHaveLength(1);
      expect(view().snapshots.taken).toBeGreaterThan(0);
    }));

  test('a secondary replaces its log and state, and keeps them after a restart', () =>
    stage({}, meek, async (stage) => {
      const { n2, view } = stage;
      await replicate(n2, { entries: [entry(1)], commitIndex: 1 });
      expect(await install(stage, n2, 2, other)).toMatchObject({ epoch: 2, received: expect.any(Number) });
      expect(view()).toMatchObject({ lastApplied: 4, commitIndex: 4, snapshots: { installed: 1 } });
      await restart(stage);
      expect(view().log).toMatchObject({ firstIndex: 5, lastIndex: 4 });
      await replicate(n2, { epoch: 2, prevIndex: 4, prevTerm: 2, entries: [entry(2)], commitIndex: 5 });
      expect(view()).toMatchObject({ lastApplied: 5, log: { lastIndex: 5 } });
    }));

  test('once it has promised an epoch, it installs none from the primary of an earlier one', () =>
    stage({}, meek, async (stage) => {
      await quiet(stage);
      await promise(stage.n2, 5);
      expect(await install(stage, stage.n3, 4, other)).toEqual({ epoch: 5, received: null });
      expect(stage.view().log.lastIndex).toBe(0);
    }));

  test('it does not install one whose entries it has', () =>
    stage({}, meek, async (stage) => {
      const { n2, view } = stage;
      await replicate(n2, full);
      expect(await install(stage, n2, 1, log.slice(0, 4))).toMatchObject({ received: expect.any(Number) });
      expect(view()).toMatchObject({ lastApplied: 6, log: { lastIndex: 6 }, snapshots: { installed: 0 } });
    }));

  describe('a late copy for an earlier incarnation, which did not have as much', () => {
    const faultFree = { ...small, failoverTimeout: 5000 };
    const act: Act<unknown> = async (stage) => {
      const { c1, n2, view } = stage;
      const { incarnation } = view();
      await install(stage, n2, 1, log.slice(0, 2), incarnation);
      for (const prevIndex of [2, 4]) {
        const entries = log.slice(prevIndex, prevIndex + 2);
        await replicate(n2, { prevIndex, prevTerm: 1, entries, commitIndex: prevIndex + 2 });
        // It takes its own snapshot, which is on disk by then.
        await c1.clock.sleep(200);
      }
      await restart(stage);
      expect(view().log.firstIndex).toBeGreaterThan(3);
      await install(stage, n2, 1, log.slice(0, 2), incarnation);
      return view().log.lastIndex;
    };
    test('as it ships', async () => expect(await stage({}, faultFree, act)).toBe(6));
    test('with the rule replaced', async () =>
      expect(await stage({ isForIncarnation: () => true }, faultFree, act)).toBe(2));
  });

  test('it asks for one if its own snapshot covers entries that the primary does not have', () =>
    stage({}, { ...meek, ...small, mode: 'asynchronous' }, async (stage) => {
      const { c1, n2, n3, view } = stage;
      await replicate(n2, full);
      await until(c1, 'a snapshot', () => view().snapshots.taken > 0);
      const differs = await replicate(n3, { epoch: 2, prevIndex: 2, prevTerm: 1, entries: [entry(2)] });
      expect(differs).toMatchObject({ accepted: false, needsSnapshot: true });
      await install(stage, n3, 2, other);
      expect(view()).toMatchObject({ lastApplied: 4, log: { lastIndex: 4 }, snapshots: { installed: 1 } });
      expect(view().statistics).toMatchObject({ acknowledgedCut: 2 });
    }));
});

test('a write that is retried while it waits is in the log only once', () =>
  stage({}, { acknowledgements: 2 }, async ({ c1, n2, n3, view }) => {
    await until(c1, 'the office', () => view().role === 'primary');
    const { session } = await c1.call('n1', 'register', { relay: false }, { timeoutMs });
    const before = view().log.lastIndex;
    // It is up, but stores nothing. In the mode in-sync, the primary would go on without it.
    n3.onReplicate = (request) => ({
      ...accept(request),
      accepted: false,
      conflictIndex: request.prevIndex + 1,
    });
    n2.onReplicate = accept;
    const write = (seq: number) =>
      c1.call(
        'n1',
        'write',
        { id: `${seq}`, session, seq, operation: { kind: 'put', key: 'x', value: seq }, relay: false },
        { timeoutMs: 50 },
      );
    for (let attempt = 0; attempt < 5; attempt++) await write(1).catch(() => {});
    expect(view().log.lastIndex).toBe(before + 1);
    n3.onReplicate = accept;
    expect(await write(1)).toMatchObject({ status: 'done' });
    expect(await write(2), 'another write is appended').toMatchObject({ status: 'done' });
  }));

test('a primary steps down if too few secondaries reply', () =>
  stage({}, {}, async ({ c1, n2, n3, view }) => {
    await until(c1, 'the office', () => view().role === 'primary');
    const { epoch } = view();
    n2.onReplicate = n3.onReplicate = () => silence;
    await c1.clock.sleep(1500);
    // The scripted peers elect it again at once, in a later epoch.
    expect(view().epoch > epoch || view().role === 'secondary').toBe(true);
  }));

test('a primary steps down when it learns of a later epoch', () =>
  stage({}, {}, async ({ c1, n2, view }) => {
    await until(c1, 'the office', () => view().role === 'primary');
    n2.onReplicate = (request) => ({ ...accept(request), epoch: 99, accepted: false });
    await until(c1, 'its end', () => view().epoch === 99);
    expect(view().role).toBe('secondary');
  }));

test('a server counts writes, reads, conflicts, and messages with and without a reply', () =>
  stage({}, { failoverTimeout: 100 }, async ({ c1, n2, n3, view }) => {
    let turnedAway = false;
    n2.onReplicate = (request) => {
      if (turnedAway) return accept(request);
      turnedAway = true;
      return { ...accept(request), accepted: false, conflictIndex: 1 };
    };
    n3.onReplicate = () => silence;
    await replicate(n2, { entries: [entry(0)], epoch: 0 });
    await until(c1, 'the office', () => view().role === 'primary');
    const { session } = await c1.call('n1', 'register', { relay: false }, { timeoutMs });
    const operation = { kind: 'put', key: 'x', value: 1 };
    await c1.call('n1', 'write', { session, seq: 1, operation, relay: false }, { timeoutMs });
    await c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs });
    await c1.clock.sleep(500);
    const { statistics, lag } = view();
    expect(statistics.writes).toBeGreaterThan(0);
    expect(statistics.reads).toBeGreaterThan(0);
    expect(statistics.conflicts).toBeGreaterThan(0);
    expect(statistics.failovers).toBe(1);
    expect(statistics.replicationsSucceeded).toBeGreaterThan(3);
    expect(statistics.replicationsFailed).toBeGreaterThan(0);
    expect(lag, 'n3 has nothing').toBe(view().log.lastIndex);
  }));

test('the lag of a secondary is the number of acknowledged entries that it has not applied', () =>
  stage({}, meek, async ({ n2, view }) => {
    await replicate(n2, { entries: [entry(1), entry(1)], commitIndex: 7 });
    expect(view()).toMatchObject({ commitIndex: 2, lastApplied: 2, lag: 5 });
  }));
