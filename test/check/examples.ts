/** One violation of each checker and of each invariant. */

import {
  appliedAgree,
  atMostOneInFlight,
  atomicCommitment,
  available,
  type Ballot,
  type CacheView,
  cacheCoherent,
  checkers,
  commitsAgree,
  deletedStaysDeleted,
  electionSafety,
  failuresDetected,
  goodputRecovers,
  type Holding,
  type HybridReading,
  hybridClockSound,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  mutualExclusion,
  type NumberedConfiguration,
  type Operation,
  pendingAtMost,
  quorumSizesMeet,
  type ReplicatedLog,
  type SagaEvents,
  sagaOrder,
  sagasEnd,
  serving,
  siblingsKept,
  silentServerIn,
  successiveQuorumsMeet,
  sumConserved,
  type TableEntry,
  tableNeverGoesBack,
  usedQuorumsMeet,
  type Violation,
  viewsConverge,
} from '../../sim/check/index.ts';
import { lateAnswer } from '../../sim/check/progress.ts';
import { after } from './models/reference.ts';
import { references } from './models/references.ts';
import { timeline } from './timeline.ts';
import { lists, registers } from './transactions/notation.ts';
import { violationOf } from './violations.ts';
import { verdictOf, violationsIn } from './watched.ts';

const operation = (process: number, f: string, change: Partial<Operation>): Operation => ({
  process,
  f,
  type: 'ok',
  call: 2 * process,
  return: 2 * process + 1,
  ...change,
});

const stale = timeline('c1: [put x 1] [put x 2] [get x -> 1]');

/** By checker: a history that it rejects. */
const histories: Readonly<Record<string, readonly Operation[]>> = {
  ...Object.fromEntries(references.map(({ name, violation }) => [name, after([], violation)])),
  'list-append': lists('p1 @0-5 ax1 ry_', 'p2 @1-6 ay1 rx_', 'p3 @2-9 rx1 ry1'),
  'rw-register': registers('wx1 wy1', 'rx1 ry_'),
  'long-fork': registers('wx1', 'wy1', 'rx1 ry_', 'rx_ ry1'),
  bank: [
    operation(0, 'read', { output: { a: 7, b: 3 } }),
    operation(1, 'read', { output: { a: 4, b: 3 } }),
    operation(2, 'read', { output: { a: 4, b: 6 } }),
  ],
  'set-full': [
    operation(0, 'add', { value: 1 }),
    operation(1, 'add', { value: 2 }),
    operation(2, 'read', { output: [2] }),
  ],
  'unique-ids': [operation(0, 'generate', { output: 7 }), operation(1, 'generate', { output: 7 })],
  'event-log': [
    operation(0, 'send', { value: [['send', 'a', 7]], output: [['send', 'a', [0, 7]]] }),
    operation(1, 'send', { value: [['send', 'a', 8]], output: [['send', 'a', [1, 8]]] }),
    operation(2, 'poll', { value: [['poll']], output: [['poll', { a: [[1, 8]] }]] }),
  ],
  causal: timeline('c1: [put x 1]\nc2: [get x -> 1] [put y 2]\nc3: [get y -> 2] [get x -> null]'),
  sequential: timeline('c1: [put x 1] [get y -> null]\nc2: [put y 1] [get x -> null]'),
  'read-your-writes': timeline('c1: [put x 1] [get x -> null]'),
  'monotonic-reads': timeline('c1: [put x 1] [put x 2]\nc2:              [get x -> 2] [get x -> 1]'),
  'monotonic-writes': timeline('c1: [put x 1] [put y 2]\nc2:              [get y -> 2] [get x -> null]'),
  'writes-follow-reads': timeline(
    'c1: [put x 1]\nc2: [get x -> 1] [put y 2]\nc3: [get y -> 2] [get x -> null]',
  ),
  'bounded-staleness': stale,
  convergence: timeline('c1: [put x 1] [get x -> 1]\nc2:            [get x -> null]'),
};

export const violationOfChecker = (name: string): Violation =>
  violationOf(checkers.get(name)!.judge(histories[name] ?? []));

const second = 1_000_000;

interface Server {
  readonly leads?: boolean;
  readonly term: number;
  /** Each letter is an entry of the term that it names: `a` of term 1, `b` of term 2. */
  readonly log: string;
  readonly committed?: number;
}

const replicated: ReplicatedLog<Server> = {
  view: (state) => state as Server,
  leads: ({ leads = false }) => leads,
  term: ({ term }) => term,
  commitIndex: ({ committed = 0 }) => committed,
  log: ({ log }) => ({
    firstIndex: 1,
    lastIndex: log.length,
    termAt: (index) => (index === 0 ? 0 : log.toLowerCase().charCodeAt(index - 1) - 96),
    prefixHashAt: (index) =>
      [...log.slice(0, index)].reduce((hash, letter) => hash * 131 + letter.charCodeAt(0), 7),
  }),
};

const sagas = (state: unknown) => state as SagaEvents;
const bound = { withinUs: 3 * second };

/** By the function that makes the invariant. */
export const violationsOfInvariants: Readonly<Record<string, () => Violation | undefined>> = {
  available: () =>
    violationOf(available(timeline('c1: [put x 1 ?]'), { endUs: 50_000 }, { withinUs: 10_000, share: 0.5 })),
  electionSafety: () =>
    violationsIn(
      electionSafety('election-safety', 'At most one leader is elected in a term.', {
        view: Number,
        leads: () => true,
        term: (term) => term,
      }),
      ['n1', 4],
      ['n2', 4],
    )[0],
  atMostOneInFlight: () =>
    violationsIn(
      atMostOneInFlight('single-flight', 'One load per key.', (state) => state as string[]),
      ['n1', ['a']],
      ['n2', ['a']],
    )[0],
  atomicCommitment: () =>
    violationsIn(
      atomicCommitment('atomicity', 'All or nothing.', (state) => state as Ballot[]),
      ['n1', [{ transaction: 't1', decision: 'commit' }]],
      ['n2', [{ transaction: 't1', decision: 'abort' }]],
    )[0],
  cacheCoherent: () =>
    violationOf(
      verdictOf(
        cacheCoherent('cache-coherent', 'Caches have the stored values.', (state) => state as CacheView),
        ['db', { stored: [['x', 2]] }],
        ['cache', { cached: [['x', 1]] }],
      ),
    ),
  deletedStaysDeleted: () =>
    violationsIn(
      deletedStaysDeleted('deleted', 'Deleted stays deleted.', (state) => state as TableEntry[]),
      ['n1', [{ key: 'm', version: 2, isDeleted: true }]],
      ['n1', [{ key: 'm', version: 1, isDeleted: false }]],
    )[0],
  failuresDetected: () =>
    violationsIn(
      failuresDetected('deaths-found', 'Failures are detected.', {
        ...bound,
        believed: (state) => Object.entries(state as Record<string, number>),
      }),
      ['n1', { n2: 0 }, 0],
      ['n2', 'down', 1],
      ['n1', { n2: 0 }, 5],
    )[0],
  goodputRecovers: () => {
    const returns = [1, 2, 3, 4, 25].map((at) => ({ callUs: at * second, returnUs: at * second }));
    const history = returns.map((times, process) => operation(process, 'get', times));
    const invariant = goodputRecovers({
      baselineUs: { from: 0, to: 5 * second },
      withinUs: 2 * second,
      percent: 80,
    });
    return violationOf(invariant.judge(history, { from: 20 * second, to: 27 * second }));
  },
  hybridClockSound: () =>
    violationsIn(
      hybridClockSound('hybrid-clock', 'Sound.', second, (state) => state as HybridReading),
      ['n1', { physicalUs: second, logical: 4 }],
      ['n1', { physicalUs: second, logical: 3 }],
    )[0],
  leaderAppendOnly: () =>
    violationsIn(
      leaderAppendOnly('append-only', 'Leaders only append.', replicated),
      ['n1', { leads: true, term: 2, log: 'ab' }],
      ['n1', { leads: true, term: 2, log: 'a' }],
    )[0],
  leaderCompleteness: () =>
    violationsIn(
      leaderCompleteness('completeness', 'Leaders have all committed entries.', replicated),
      ['n1', { leads: true, term: 1, log: 'aa', committed: 2 }],
      ['n2', { leads: true, term: 2, log: 'a' }],
    )[0],
  logMatching: () =>
    violationsIn(
      logMatching('log-matching', 'Logs match.', replicated),
      ['n1', { term: 1, log: 'aa' }],
      ['n2', { term: 1, log: 'Aa' }],
    )[0],
  mutualExclusion: () =>
    violationsIn(
      mutualExclusion('mutual-exclusion', 'One holder at a time.', (state) => state as Holding[]),
      ['c1', [{ resource: 'orders', untilUs: 5 * second }]],
      ['c2', [{ resource: 'orders', untilUs: 9 * second }]],
    )[0],
  pendingAtMost: () =>
    violationsIn(
      pendingAtMost(
        'in-doubt',
        'Every transaction is decided in time.',
        'transaction',
        bound,
        (state) => state as string[],
      ),
      ['n1', ['t1'], 0],
      ['n1', ['t1'], 4],
    )[0],
  quorumSizesMeet: () =>
    violationsIn(
      quorumSizesMeet(
        'quorums',
        'Quorums overlap.',
        (state) => state as { replicas: number; read: number; write: number },
      ),
      ['n1', { replicas: 3, read: 1, write: 1 }],
    )[0],
  progress: () => {
    const history = timeline('c1: [put x 1 ?]\nc2:            [get x -> 1]');
    return lateAnswer(history[0]!, { fromUs: 5000, nowUs: 90_000, withinUs: 10_000 });
  },
  serving: () => {
    const history = timeline('c1: [put x 1] [put x 2] [put x 3]').map(
      (put) => ({ ...put, type: 'info', answer: { kind: 'error', label: '500' } }) as const,
    );
    return violationOf(serving(history, { recoveryUs: { from: 0, to: 90_000 }, dueUs: 0, firstFaultUs: 0 }));
  },
  silentServerIn: () => {
    const history = timeline('c1: [put x 1] [put x 2] [put x 3] [put x 4]').map(
      (put, at) => ({ ...put, answer: { kind: at === 0 ? 'success' : 'none', by: 'n1' } }) as const,
    );
    return silentServerIn(history, history[1]!.callUs!)!;
  },
  sagaOrder: () =>
    violationsIn(sagaOrder('saga-order', 'In order.', sagas), [
      'n1',
      [{ type: 'compensated', saga: 's1', step: 1 }],
    ])[0],
  sagasEnd: () =>
    violationOf(
      verdictOf(sagasEnd('sagas-end', 'All or nothing.', sagas), [
        'n1',
        [
          { type: 'begun', saga: 's1', steps: 2 },
          { type: 'done', saga: 's1', step: 1 },
        ],
      ]),
    ),
  siblingsKept: () =>
    violationOf(
      siblingsKept([
        operation(0, 'put', { key: 'x', value: { value: 1, over: [] } }),
        operation(1, 'get', { key: 'x', output: [] }),
      ]),
    ),
  appliedAgree: () =>
    violationsIn(
      appliedAgree('machine-safety', 'The same entries give the same state.', (value) => [
        { index: 2, value },
      ]),
      ['n1', 'x = 1'],
      ['n2', 'x = 2'],
    )[0],
  commitsAgree: () =>
    violationsIn(
      commitsAgree('machine-safety', 'No two servers commit different entries.', replicated),
      ['n1', { term: 2, log: 'ab', committed: 2 }],
      ['n2', { term: 3, log: 'ac', committed: 2 }],
    )[0],
  successiveQuorumsMeet: () =>
    violationsIn(
      successiveQuorumsMeet('quorums', 'Quorums overlap.', (state) => state as NumberedConfiguration),
      ['n1', { number: 1, groups: [['a', 'b', 'c']] }],
      ['n2', { number: 2, groups: [['a', 'b', 'c', 'd', 'e']] }],
    )[0],
  sumConserved: () =>
    violationOf(
      verdictOf(sumConserved('money', 'Money is conserved.', 'money', 10, Number), ['a', 7], ['b', 0]),
    ),
  tableNeverGoesBack: () =>
    violationsIn(
      tableNeverGoesBack('fencing', 'Tokens never go back.', {
        noun: 'token',
        of: 'keys',
        restarts: 'keep it',
        numbers: (state) => Object.entries(state as Record<string, number>),
      }),
      ['storage', { orders: 34 }],
      ['storage', { orders: 33 }],
    )[0],
  usedQuorumsMeet: () =>
    violationsIn(
      usedQuorumsMeet(
        'quorums',
        'Quorums overlap.',
        (state) => state as { access: 'read' | 'write'; members: string[] }[],
      ),
      ['c1', [{ access: 'write', members: ['n1', 'n2'] }]],
      ['c2', [{ access: 'read', members: ['n3'] }]],
    )[0],
  viewsConverge: () =>
    violationOf(
      verdictOf(
        viewsConverge('members-agree', 'All agree.', 'list of members', (state) => state),
        ['n1', ['a']],
        ['n2', ['b']],
      ),
    ),
};
