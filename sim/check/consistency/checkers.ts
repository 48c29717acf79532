/** Checkers of consistency models weaker than linearizability, for histories of reads, writes, deletes and cas. */
import { type Checker, checker, initial } from '../checker.ts';
import { causal } from './causal.ts';
import { convergence } from './convergence.ts';
import { sequential } from './sequential.ts';
import { monotonicReads, monotonicWrites, readYourWrites, writesFollowReads } from './sessions.ts';
import { boundedStaleness } from './staleness.ts';

const common = { kind: 'consistency', vocabulary: {} } as const;

const session = {
  type: 'choice',
  default: 'session',
  of: ['session', 'process', 'client'],
  about:
    'What counts as a session: the client sessions in the history, which end at a restart (processes are used if ' +
    'there are none); processes, which also end at an operation with an unknown outcome; or clients, which survive ' +
    'both.',
} as const;

const writeOrder = {
  type: 'choice',
  default: 'session',
  of: ['any', 'session', 'real-time'],
  about: 'What may be assumed about the order of the writes to a key.',
} as const;

export const consistencyCheckers: readonly Checker[] = [
  checker({
    ...common,
    name: 'sequential',
    about:
      'A single order of all operations explains every result and preserves the order within each process.',
    options: { initial },
    judge: (history, { initial: value }, limits) => sequential(history, { ...limits, initial: value }),
  }),
  checker({
    ...common,
    name: 'causal',
    about: 'A session that sees an effect also sees its causes.',
    options: {
      variant: {
        type: 'choice',
        default: 'causal',
        of: ['causal', 'convergence', 'memory'],
        about:
          'Whether one order of the writes must explain each read by itself, all reads, or all reads of each session.',
      },
      // Causality orders everything in a session, but nothing may follow an operation of unknown outcome.
      session: { ...session, default: 'process' },
      initial,
    },
    judge: causal,
  }),
  checker({
    ...common,
    name: 'read-your-writes',
    about: 'A session reads its own earlier writes, or newer ones.',
    options: { session, writeOrder, initial },
    judge: readYourWrites,
  }),
  checker({
    ...common,
    name: 'monotonic-reads',
    about: 'The reads of a session never go back to an older value.',
    options: { session, writeOrder, initial },
    judge: monotonicReads,
  }),
  checker({
    ...common,
    name: 'monotonic-writes',
    about: 'The writes of a session are seen in the order in which it made them.',
    options: { session, initial },
    judge: monotonicWrites,
  }),
  checker({
    ...common,
    name: 'writes-follow-reads',
    about: 'A session that sees a write also sees what the writer had read before.',
    options: { session, initial },
    judge: writesFollowReads,
  }),
  checker({
    ...common,
    name: 'bounded-staleness',
    about: 'Reads may be stale, but only by a limited time or number of versions.',
    options: {
      within: {
        type: 'duration',
        default: 0,
        min: 0,
        about: 'How long a newer value may go unseen after its write returned.',
      },
      k: { type: 'integer', default: 1, min: 1, about: 'A read returns one of this many newest versions.' },
      misses: {
        type: 'flag',
        default: false,
        about: 'Any read may find no value, as in a cache, but some read must find one.',
      },
      initial,
    },
    judge: (history, { within, k, misses, initial: value }) =>
      boundedStaleness(history, { versions: k, withinUs: within * 1000, mayMiss: misses, initial: value }),
  }),
  checker({
    ...common,
    name: 'convergence',
    about: 'After the last write to a key, all of its reads eventually agree on a value that was written.',
    options: {
      settle: {
        type: 'duration',
        default: 0,
        min: 0,
        about: 'How long after the last write to a key its reads may still disagree.',
      },
      initial,
    },
    judge: (history, { settle, initial: value }) =>
      convergence(history, { settleUs: settle * 1000, initial: value }),
  }),
];
