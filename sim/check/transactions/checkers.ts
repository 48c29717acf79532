/** Checkers of transactions, and those of Jepsen's workloads. */
import { type Checker, checker } from '../checker.ts';
import { bank } from '../jepsen/bank.ts';
import { eventLog } from '../jepsen/event-log.ts';
import { longFork } from '../jepsen/long-fork.ts';
import { setFull } from '../jepsen/set-full.ts';
import { uniqueIds } from '../jepsen/unique-ids.ts';
import { isolated } from './isolated.ts';
import { isolationLevels } from './levels.ts';

const kind = 'transactions';

const level = {
  type: 'choice',
  of: isolationLevels,
  default: 'strict-serializable',
  about: 'The isolation level that the database guarantees',
} as const;

export const transactionCheckers: readonly Checker[] = [
  checker({
    name: 'list-append',
    kind,
    about: 'Transactions that append to lists and read them show no anomaly that a level forbids (--level).',
    vocabulary: { txn: '' },
    options: { level },
    judge: (history, options) => isolated(history, { ...options, workload: 'list-append' }),
  }),
  checker({
    name: 'rw-register',
    kind,
    about: 'Transactions that write registers and read them show no anomaly that a level forbids (--level).',
    vocabulary: { txn: '' },
    options: {
      level,
      assume: {
        type: 'choice',
        of: ['nothing', 'sequential-keys', 'linearizable-keys'],
        default: 'nothing',
        about: 'What may be assumed about each key by itself, beyond what the level guarantees',
      },
    },
    judge: (history, { level: guaranteed, assume }) =>
      isolated(history, {
        level: guaranteed,
        workload: 'rw-register',
        ...(assume !== 'nothing' && { assume }),
      }),
  }),
  checker({
    name: 'bank',
    kind,
    about:
      'Transfers between accounts conserve money: every read of all accounts has the same total (--total), and no balance is negative (unless --overdraft).',
    vocabulary: { transfer: '', read: '' },
    options: {
      total: { type: 'json', about: 'The sum of all balances; defaults to the total of the first read' },
      noOverdraft: { type: 'flag', default: true, about: 'A balance below zero is a violation' },
    },
    judge(history, { total, noOverdraft }) {
      if (total !== undefined && !Number.isSafeInteger(total)) {
        throw new RangeError(`the option "total" of bank must be a whole number, not ${total}`);
      }
      return bank(history, { noOverdraft, ...(total !== undefined && { total: Number(total) }) });
    },
  }),
  checker({
    name: 'set-full',
    kind,
    about: 'Elements of a set are not lost once they were acknowledged or read.',
    vocabulary: { add: '', read: '' },
    options: {
      linearizable: { type: 'flag', default: false, about: 'Known elements must be in every later read' },
    },
    judge: setFull,
  }),
  checker({
    name: 'long-fork',
    kind,
    about: 'Transactions over keys that are written once: no two reads see two writes in opposite orders.',
    vocabulary: { txn: '' },
    options: {},
    judge: (history) => longFork(history),
  }),
  checker({
    name: 'unique-ids',
    kind,
    about: 'A generator of ids never issues the same one twice.',
    vocabulary: { generate: '' },
    options: {},
    judge: uniqueIds,
  }),
  checker({
    name: 'event-log',
    kind,
    about:
      'A partitioned log such as Kafka keeps every acknowledged event, once and in order, and consumers skip none.',
    vocabulary: {
      send: '[["send", partition, event]]; returns [["send", partition, [offset, event]]]',
      poll: '[["poll"]]; returns [["poll", {partition: [[offset, event], …]}]]',
      txn: 'several of these steps',
      assign: 'the partitions that the consumer reads from now on',
      subscribe: 'the same, but the log may change them at any time',
      crash: 'nothing; the consumer starts over',
    },
    options: {
      complete: {
        type: 'flag',
        default: false,
        about: 'Consumers have read every partition to its end, so every acknowledged event was received',
      },
    },
    judge: eventLog,
  }),
];
