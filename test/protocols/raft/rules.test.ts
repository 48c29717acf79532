/** What each rule prevents: one real server among scripted peers, first with the rules of the papers, then with one replaced. */
import { describe, expect, test } from 'vitest';
import type { Snapshot } from '../../../protocols/building-blocks/log/snapshot.ts';
import type { Host, HostId } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import {
  type Entry,
  paperRules,
  type RaftView,
  type RaftWire,
  type Rules,
  raftOptions,
  raftServer,
} from '../../../protocols/raft/index.ts';
import type { AppendReply, AppendRequest, InstallRequest } from '../../../protocols/raft/messages.ts';
import type { ServerOptions } from '../../../protocols/raft/options.ts';
import { type Control, type LooseHost, until } from '../../contract/lab.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';
import { snapshotAfter } from '../building-blocks/log/logs.ts';

/** A server played by the test: it grants all votes, and replies to AppendEntries as the test says. */
interface ScriptedPeer {
  host: Host<RaftWire>;
  onAppend: (request: AppendRequest) => AppendReply | Promise<AppendReply>;
  /** Parts of snapshots that it received. */
  readonly parts: InstallRequest[];
}

interface Stage {
  readonly control: Control;
  readonly c1: LooseHost;
  readonly n2: ScriptedPeer;
  readonly n3: ScriptedPeer;
  readonly view: () => RaftView;
}

type Act<T> = (stage: Stage) => Promise<T>;

const silence = new Promise<never>(() => {});
const accept = (request: AppendRequest): AppendReply => ({
  term: request.term,
  success: true,
  conflictTerm: 0,
  conflictIndex: 0,
});

function stage<T>(
  rules: Partial<Rules>,
  options: Partial<ServerOptions>,
  act: Act<T>,
  seed = 'stage',
): Promise<T> {
  const defaults = defaultsOf(raftOptions);
  const peers: Record<HostId, ScriptedPeer> = {};
  const scripted = (host: LooseHost) => {
    const self: ScriptedPeer = { host: host as unknown as Host<RaftWire>, onAppend: accept, parts: [] };
    peers[host.id] = self;
    host.on('requestVote', ({ term, preVote }) => ({ term: preVote ? term - 1 : term, granted: true }));
    host.on('appendEntries', (request) => self.onAppend(request));
    host.on('installSnapshot', (request) => {
      self.parts.push(request);
      return { term: request.term, received: request.offset + request.text.length };
    });
  };
  const program = raftServer({ ...defaults, ...options }, { ...paperRules, ...rules });
  return simulatedLab(seed, noDuplicates).play(
    { n1: program, n2: scripted, n3: scripted },
    async (c1, control) => {
      const view = () => control.view('n1') as RaftView;
      await until(c1, 'recovery', view);
      return act({ control, c1, n2: peers.n2!, n3: peers.n3!, view });
    },
  );
}

/** For tests in which scripted peers lead: n1 starts no elections. */
const noElections = { electionTimeout: 60_000 };
const timeoutMs = 1000;

const entry = (term: number): Entry => ({ term, command: { kind: 'noop' } });
const append = (leader: ScriptedPeer, request: Partial<AppendRequest>) =>
  leader.host.call(
    'n1',
    'appendEntries',
    { term: 1, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0, ...request },
    { timeoutMs },
  );
const askVote = (candidate: ScriptedPeer, term: number) =>
  candidate.host.call(
    'n1',
    'requestVote',
    { term, lastIndex: 9, lastTerm: 0, preVote: false },
    { timeoutMs },
  );

async function restart({ control, c1, view }: Stage): Promise<void> {
  control.kill('n1');
  control.restart('n1');
  await until(c1, 'recovery', view);
}

const seeds = Array.from({ length: 8 }, (_, at) => `seed ${at}`);

describe('§5.4.2 an entry of an older term is not committed by counting replicas', () => {
  const countsOlderTerms: Partial<Rules> = {
    committedIndex: (commitIndex, replicated) => Math.max(commitIndex, replicated),
  };
  const act: Act<number> = async ({ c1, n2, n3, view }) => {
    await append(n2, { entries: [entry(1)] });
    // They accept old entries, but never the no-op after them.
    for (const scripted of [n2, n3]) {
      scripted.onAppend = (request) => {
        if (request.prevIndex > 0)
          return { ...accept(request), success: false, conflictTerm: 0, conflictIndex: 1 };
        return request.entries.length === 1 ? accept(request) : silence;
      };
    }
    await until(c1, 'the leadership', () => view().role === 'leader');
    await c1.clock.sleep(100);
    return view().commitIndex;
  };
  test('as in the paper', async () => expect(await stage({}, { batchEntriesMax: 1 }, act)).toBe(0));
  test('with the rule replaced', async () =>
    expect(await stage(countsOlderTerms, { batchEntriesMax: 1 }, act)).toBe(1));
});

describe('figure 2: the vote is durable before it is granted', () => {
  const votesInMemory: Partial<Rules> = {
    persistVote: async (file, vote) => void paperRules.persistVote(file, vote),
  };
  const act: Act<boolean> = async (stage) => {
    expect(await askVote(stage.n2, 5)).toEqual({ term: 5, granted: true });
    await restart(stage);
    return (await askVote(stage.n3, 5)).granted;
  };
  const votedTwice = async (rules: Partial<Rules>) => {
    const answers = await Promise.all(seeds.map((seed) => stage(rules, noElections, act, seed)));
    return answers.includes(true);
  };
  test('as in the paper', async () => expect(await votedTwice({})).toBe(false));
  test('with the rule replaced', async () => expect(await votedTwice(votesInMemory)).toBe(true));
});

describe('thesis §6.4.1 with leased reads', () => {
  const leased = { reads: 'leased', driftPpm: 100_000 } as const;
  const isAnswered = ({ c1 }: Stage) =>
    c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs: 30 }).then(
      (reply) => (reply as { status: string }).status === 'value',
      () => false,
    );
  const answersAfter = (silenceMs: number, options: Partial<ServerOptions>) =>
    stage({}, { heartbeatInterval: 5, ...options }, async (stage) => {
      await until(stage.c1, 'the first commit', () => stage.view().commitIndex > 0);
      for (const scripted of [stage.n2, stage.n3]) scripted.onAppend = () => silence;
      await stage.c1.clock.sleep(silenceMs);
      return isAnswered(stage);
    });

  test('a leader answers alone for an election timeout, less what clocks may drift', async () => {
    expect(await answersAfter(50, {})).toBe(false);
    expect(await answersAfter(50, leased)).toBe(true);
    expect(await answersAfter(130, leased)).toBe(false);
  });

  test('a leader has no lease before it has committed an entry', () =>
    stage({}, leased, async (stage) => {
      for (const scripted of [stage.n2, stage.n3])
        scripted.onAppend = (request) =>
          request.prevIndex + request.entries.length > 0 ? silence : accept(request);
      await until(stage.c1, 'the leadership', () => stage.view().role === 'leader');
      await stage.c1.clock.sleep(100);
      expect(await isAnswered(stage)).toBe(false);
    }));

  test('a server refuses its vote just after a start, since it may have granted a lease before', () =>
    stage({}, { ...leased, ...noElections }, async ({ n2 }) => {
      expect((await askVote(n2, 5)).granted).toBe(false);
    }));

  test('a follower refuses its vote during the lease, even without checkQuorum', () =>
    stage({ asksFirst: () => false }, { ...leased, checkQuorum: false }, async ({ c1, n2, n3 }) => {
      for (let beat = 0; beat < 5; beat++) {
        await c1.clock.sleep(50);
        await append(n2, {});
      }
      expect((await askVote(n3, 5)).granted).toBe(false);
    }));
});

describe('figure 2: entries are durable before they are acknowledged', () => {
  const acknowledgesAtOnce: Partial<Rules> = { persistEntries: async (journal) => void journal.sync() };
  const act: Act<boolean> = async (stage) => {
    expect(await append(stage.n2, { entries: [entry(1)] })).toMatchObject({ success: true });
    await restart(stage);
    return stage.view().log.lastIndex === 1;
  };
  const kept = async (rules: Partial<Rules>) => {
    const answers = await Promise.all(seeds.map((seed) => stage(rules, noElections, act, seed)));
    return !answers.includes(false);
  };
  test('as in the paper', async () => expect(await kept({})).toBe(true));
  test('with the rule replaced', async () => expect(await kept(acknowledgesAtOnce)).toBe(false));
});

describe('correction of 2015: no change of members before an entry of the leader’s own term is committed', () => {
  const changesEarly: Partial<Rules> = {
    mayChange: ({ configurationIndex, commitIndex }) => commitIndex >= configurationIndex,
  };
  const act: Act<readonly string[]> = async ({ c1, n2, n3, view }) => {
    // The no-op is never stored: another leader may have committed a change that this one does not know of.
    for (const scripted of [n2, n3]) scripted.onAppend = () => silence;
    await until(c1, 'the leadership', () => view().role === 'leader');
    const request = { change: 'remove', server: 'n3', index: 0, term: 0, relay: false };
    const answer = c1.call('n1', 'change', request, { timeoutMs: 20 });
    await expect(answer.catch(() => ({ status: 'waits' }))).resolves.toHaveProperty('status');
    return view().configuration.voters;
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toEqual(['n1', 'n2', 'n3']));
  test('with the rule replaced', async () =>
    expect(await stage(changesEarly, {}, act)).toEqual(['n1', 'n2']));
});

describe('thesis §9.6 a candidate asks whether it could win before it starts a term', () => {
  const act: Act<number> = async ({ c1, control, view }) => {
    for (const id of ['n2', 'n3']) control.kill(id);
    await c1.clock.sleep(3000);
    return view().term;
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toBeLessThanOrEqual(1));
  test('with the rule replaced', async () =>
    expect(await stage({ asksFirst: () => false }, {}, act)).toBeGreaterThan(5));
});

describe('thesis §6.4 a leader answers reads only after a quorum has confirmed it', () => {
  const trustsItself: Partial<Rules> = { leadershipConfirmed: () => true };
  const act: Act<string> = async ({ c1, n2, n3, view }) => {
    await until(c1, 'a commit of its term', () => view().commitIndex === 1);
    // From now on they might follow another leader.
    n2.onAppend = n3.onAppend = () => silence;
    return (await c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs })).status;
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toBe('not leader'));
  test('with the rule replaced', async () => expect(await stage(trustsItself, {}, act)).toBe('value'));
});

describe('thesis §6.4 a leader answers reads only after an entry of its term is committed', () => {
  const readsAtOnce: Partial<Rules> = { readIndex: (commitIndex) => commitIndex };
  const act: Act<string> = async ({ c1, n2, n3, view }) => {
    // They follow, but store nothing.
    n2.onAppend = n3.onAppend = (request) => {
      if (request.prevIndex > 0) return { ...accept(request), success: false, conflictIndex: 1 };
      return request.entries.length > 0 ? silence : accept(request);
    };
    await until(c1, 'the leadership', () => view().role === 'leader');
    const answer = c1.call('n1', 'read', { key: 'x', relay: false }, { timeoutMs });
    return answer.then(
      ({ status }) => status,
      () => 'none',
    );
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toBe('none'));
  test('with the rule replaced', async () => expect(await stage(readsAtOnce, {}, act)).toBe('value'));
});

describe('thesis §6.2 a leader that hears from no quorum steps down', () => {
  const staysForEver: Partial<Rules> = { staysLeader: () => true };
  const act: Act<boolean> = async ({ c1, n2, n3, view }) => {
    await until(c1, 'the leadership', () => view().role === 'leader');
    const { term } = view();
    n2.onAppend = n3.onAppend = () => silence;
    await c1.clock.sleep(2000);
    // The scripted peers elect it again at once, in a later term.
    return view().term === term && view().role === 'leader';
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toBe(false));
  test('with the rule replaced', async () => expect(await stage(staysForEver, {}, act)).toBe(true));
});

describe('figure 2: a follower commits only entries that are known to be equal to the leader’s', () => {
  const believesTheIndex: Partial<Rules> = {
    followerCommit: (leaderCommit, _lastNew, lastIndex) => Math.min(leaderCommit, lastIndex),
  };
  const act: Act<number> = async ({ n2, n3, view }) => {
    await append(n2, { term: 1, entries: [entry(1)] });
    await append(n3, { term: 2, commitIndex: 1 });
    return view().commitIndex;
  };
  test('as in the paper', async () => expect(await stage({}, noElections, act)).toBe(0));
  test('with the rule replaced', async () => expect(await stage(believesTheIndex, noElections, act)).toBe(1));
});

describe('figure 2: only entries that conflict with new ones are deleted', () => {
  const cutsAlways: Partial<Rules> = { keptTo: (_log, prevIndex) => prevIndex };
  const act: Act<number> = async ({ n2, view }) => {
    await append(n2, { entries: [entry(1), entry(1)] });
    await append(n2, { entries: [entry(1)] });
    return view().log.lastIndex;
  };
  test('as in the paper', async () => expect(await stage({}, noElections, act)).toBe(2));
  test('with the rule replaced', async () => expect(await stage(cutsAlways, noElections, act)).toBe(1));
});

describe('§5.1 answers to requests of an earlier term are not counted', () => {
  const countsAll: Partial<Rules> = { countsReply: () => true };
  const act: Act<number> = async ({ c1, n2, n3, view }) => {
    // n2 stores the no-op of the first term, but replies only when n1 leads again; n3 knows of a later term.
    let answerLate = () => {};
    const late = new Promise<void>((resolve) => {
      answerLate = resolve;
    });
    n2.onAppend = (request) => (request.term === 1 ? late.then(() => accept(request)) : silence);
    n3.onAppend = (request) =>
      request.term === 1 ? { ...accept(request), term: 2, success: false } : silence;
    await until(c1, 'the next leadership', () => view().role === 'leader' && view().term > 2);
    answerLate();
    await c1.clock.sleep(30);
    return view().commitIndex;
  };
  // Old entries are counted here as well, so that a wrong count becomes visible at once.
  const visible: Partial<Rules> = {
    committedIndex: (commitIndex, replicated) => Math.max(commitIndex, replicated),
  };
  test('as in the paper', async () => expect(await stage(visible, {}, act)).toBe(0));
  test('with the rule replaced', async () =>
    expect(await stage({ ...visible, ...countsAll }, {}, act)).toBe(1));
});

describe('§8 a command that is in the log twice is executed once', () => {
  const executesAll: Partial<Rules> = { freshness: () => 'new' };
  const act: Act<boolean> = async ({ c1, view }) => {
    await until(c1, 'the leadership', () => view().role === 'leader');
    const { session } = await c1.call('n1', 'register', { relay: false }, { timeoutMs });
    const operation = { kind: 'cas', key: 'x', from: null, to: 1 };
    const write = () => c1.call('n1', 'write', { session, seq: 1, operation, relay: false }, { timeoutMs });
    await write();
    return (await write()).result;
  };
  test('as in the paper', async () => expect(await stage({}, {}, act)).toBe(true));
  test('with the rule replaced', async () => expect(await stage(executesAll, {}, act)).toBe(false));
});

describe('snapshots', () => {
  const servers = ['n1', 'n2', 'n3'];
  const put = (seq: number): Entry => ({
    term: 1,
    command: { kind: 'write', session: '1.1', seq, operation: { kind: 'put', key: 'x', value: seq } },
  });
  const log: Entry[] = [{ term: 1, command: { kind: 'register' } }, ...[1, 2, 3, 4, 5].map(put)];
  const install = (leader: ScriptedPeer, entries: readonly Entry[], term = 1) => {
    const request = { ...snapshotAfter(entries, servers), term };
    return leader.host.call('n1', 'installSnapshot', request, { timeoutMs });
  };

  test('§7 a leader sends its snapshot in parts to a follower that needs entries which it has discarded', () => {
    const small = { snapshotEntries: 2, batchCharactersMax: 100 };
    return stage({}, small, async ({ c1, n3, view }) => {
      n3.onAppend = () => silence;
      await until(c1, 'the leadership', () => view().role === 'leader');
      const { session } = await c1.call('n1', 'register', { relay: false }, { timeoutMs });
      for (let seq = 1; seq <= 8; seq++) {
        const operation = { kind: 'put', key: 'x', value: seq };
        await c1.call('n1', 'write', { session, seq, operation, relay: false }, { timeoutMs });
      }
      await until(c1, 'compaction', () => view().log.firstIndex > 2);
      expect(n3.parts, 'n3 has not said yet that it needs one').toEqual([]);
      const isComplete = () => n3.parts.some(({ offset, text, length }) => offset + text.length === length);
      n3.onAppend = (request) =>
        isComplete() ? accept(request) : { ...accept(request), success: false, conflictIndex: 1 };
      await until(c1, 'the last part', isComplete);
      expect(n3.parts.length).toBeGreaterThan(1);
      const texts = new Map(n3.parts.map(({ offset, text }) => [offset, text]));
      const { state } = JSON.parse([...texts.values()].join('')) as Snapshot;
      expect(state.sessions).toHaveLength(1);
      expect(state.configuration.voters).toEqual(servers);
    });
  });

  test('§7 a follower replaces its log and state, and keeps them after a restart', () =>
    stage({}, noElections, async (scene) => {
      const { n2, view } = scene;
      await append(n2, { entries: [entry(1), entry(1), entry(1)] });
      const { length } = snapshotAfter(log.slice(0, 5), servers);
      expect(await install(n2, log.slice(0, 5))).toEqual({ term: 1, received: length });
      expect(view()).toMatchObject({ lastApplied: 5, commitIndex: 5, snapshots: { installed: 1 } });
      await restart(scene);
      expect(view().log).toMatchObject({ firstIndex: 6, lastIndex: 5 });
      await append(n2, { prevIndex: 5, prevTerm: 1, entries: [entry(1)], commitIndex: 6 });
      expect(view()).toMatchObject({ lastApplied: 6, log: { lastIndex: 6 } });
    }));

  test('§7 entries that follow a snapshot in the follower’s log are retained', () =>
    stage({}, noElections, async ({ n2, view }) => {
      await append(n2, { entries: log });
      await install(n2, log.slice(0, 4));
      expect(view()).toMatchObject({ commitIndex: 4, log: { lastIndex: 6 }, snapshots: { installed: 0 } });
    }));

  test('§7 a snapshot of a deposed leader is not installed', () =>
    stage({}, noElections, async ({ n2, n3, view }) => {
      await append(n2, { term: 5 });
      expect(await install(n3, log, 4)).toEqual({ term: 5, received: 0 });
      expect(view().log.lastIndex).toBe(0);
    }));

  describe('figure 13: an old snapshot does not undo newer entries', () => {
    const act: Act<number> = async ({ n2, view }) => {
      await append(n2, { entries: log, commitIndex: 6 });
      await install(n2, log.slice(0, 2));
      return view().commitIndex;
    };
    test('as in the paper', async () => expect(await stage({}, noElections, act)).toBe(6));
    test('with the rule replaced', async () =>
      expect(await stage({ supersedes: () => true }, noElections, act)).toBe(2));
  });

  describe('§7 a leader replicates from the end of its snapshot, although it has no entry there', () => {
    /** As if only entries, and not the snapshot, could precede what is sent. */
    const looksInLog: Partial<Rules> = {
      needsSnapshot: (log, nextIndex) => nextIndex > 1 && log.at(nextIndex - 1) === undefined,
    };
    const act: Act<number> = async (scene) => {
      const { c1, n2, n3, view } = scene;
      await install(n2, log);
      await restart(scene);
      n2.onAppend = n3.onAppend = accept;
      await until(c1, 'the leadership', () => view().role === 'leader');
      await c1.clock.sleep(300);
      return view().commitIndex;
    };
    test('as in the paper', async () => expect(await stage({}, {}, act)).toBe(7));
    test('with the rule replaced', async () => expect(await stage(looksInLog, {}, act)).toBe(6));
  });
});
