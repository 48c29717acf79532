/** Clients that run transactions over several keys, in the notation of Elle. */
import type { Value } from '../../protocols/clients.ts';
import {
  type Transaction,
  type TransactionalClient,
  type TransactionStep,
  transactionContract,
  txnClients,
} from '../../protocols/contracts/transactions.ts';
import { Refused } from '../../protocols/host.ts';
import { integer, type OptionValues } from '../../protocols/options.ts';
import type { History } from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import { isImplemented } from '../../sim/engine/scenario/catalogue/implemented.ts';
import { writtenValue } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { programmingErrorIn } from '../../sim/engine/verdict/programming-errors.ts';
import { changingKeys, writesMax } from './changing-keys.ts';
import { allowsLostUpdates, isolationOption } from './transactions.ts';

type Client = Extract<TransactionalClient, { begin: unknown }> &
  Extract<TransactionalClient, { execute: unknown }>;

const hasLists = ({ values, isolation }: OptionValues): boolean =>
  values === 'auto' ? !allowsLostUpdates(isolation) : values === 'lists';

/** A read followed by a write only amounts to an append if no other write can come between them. */
const needsRealAppends = (options: OptionValues): boolean =>
  hasLists(options) && allowsLostUpdates(options.isolation);

export const txn = defineWorkload({
  name: 'txn',
  about: 'transactions that read and write several keys',
  needs: txnClients,
  calls: ['begin', 'execute'],
  uses: (options) => (needsRealAppends(options) ? ['execute'] : []),
  options: {
    isolation: isolationOption(
      'The isolation level to check, in place of the one that the protocol declares.',
    ),
    values: {
      type: 'choice',
      of: ['auto', 'lists', 'registers'],
      default: 'auto',
      about:
        'Lists reveal the order of all writes, and are stored as text such as "[3,7]". Registers hold one number. auto means lists, unless the level allows lost updates: lists then need execute.',
    },
    lengthMax: integer(4, 'The maximum number of reads and writes in one transaction.'),
    writesMax: writesMax(16, 'A key'),
  },
  operations: ['txn'],
  checks: ['transactions-isolated', 'commits-kept', 'atomic-commitment', 'progress'],
  contract: transactionContract.name,
  handlers({ client: library, options, operate }) {
    const client = library as Client;
    const isOneShot =
      isImplemented(client.execute) && (!isImplemented(client.begin) || needsRealAppends(options));
    return {
      txn: (command) =>
        operate(command, async () => {
          const steps = command.value as readonly TransactionStep[];
          // The steps are part of the history, so the client gets copies that it may change.
          if (isOneShot) return { value: await client.execute(steps.map((step) => [...step])) };
          return { value: await stepByStep(await client.begin(), steps) };
        }),
    };
  },
  async generate(ask, context) {
    const { options, random, think, fresh } = context;
    const keys = changingKeys(context, options.writesMax);
    const write = hasLists(options) ? 'append' : 'w';
    for (;;) {
      await think();
      let lastRead = -1;
      const next = (): TransactionStep => {
        const place = random.below(context.keys.length, 'key');
        if (random.below(2, 'operation') === 0) {
          lastRead = place;
          return ['r', keys.toRead(place), null];
        }
        // A write after a read of the same key reveals the order of their versions.
        const isSame = lastRead >= 0 && random.below(2, 'same key') === 0;
        return [write, keys.toWrite(isSame ? lastRead : place), fresh()];
      };
      const length = 1 + random.below(options.lengthMax, 'operations');
      await ask({ f: 'txn', value: Array.from({ length }, next) });
    }
  },
  async readBack({ history, ask }) {
    for (const key of keysOfSteps(history)) await ask({ f: 'txn', key, value: [['r', key, null]] });
  },
  probedKeys: keysOfSteps,
  async probe({ attempt }, key, { options, fresh, earlier, isMeasuring, awaitEffect, lacks }) {
    const read: TransactionStep = ['r', key, null];
    const write: TransactionStep = [hasLists(options) ? 'append' : 'w', key, fresh()];
    if (!(await attempt({ f: 'txn', value: [read, write] }))) return false;
    const steps = [...earlier.flatMap(({ value }) => value as TransactionStep[]), write];
    const isOwn = (value: unknown) => steps.some(([f, , written]) => f !== 'r' && written === value);
    let found: unknown;
    const look = async () => {
      const reply = await attempt({ f: 'txn', value: [read] });
      found = (reply?.value as TransactionStep[] | undefined)?.[0]?.[2] ?? null;
      return reply && [found].flat().some(isOwn);
    };
    const hasShown = await (awaitEffect?.(look) ?? look());
    if (hasShown !== false) return hasShown;
    if (isMeasuring && awaitEffect === undefined) return true;
    return lacks(`a client committed ${write[2]} to "${key}", but read ${show(found)}`, 'write');
  },
});

function keysOfSteps(history: History): string[] {
  const steps = history.flatMap(({ value }) => value as readonly TransactionStep[]);
  return [...new Set(steps.map(([, key]) => key))];
}

/** Performs the steps and commits them. Resolves with their results. */
async function stepByStep(
  transaction: Transaction,
  steps: readonly TransactionStep[],
): Promise<TransactionStep[]> {
  const results: TransactionStep[] = [];
  let hasWritten = false;
  try {
    for (const [f, key, value] of steps) {
      const old = f === 'w' ? null : decoded(await transaction.get(key));
      hasWritten ||= f !== 'r';
      if (f === 'w') await transaction.put(key, value as Value);
      if (f === 'append') await transaction.put(key, `[${[old ?? [], value].flat().join(',')}]`);
      results.push([f, key, f === 'r' ? old : value]);
    }
  } catch (error) {
    try {
      await transaction.abort?.();
    } catch (second) {
      if (programmingErrorIn(second) !== undefined) throw second;
    }
    // Nobody has asked for a commit, so the checks must know that these writes must never show.
    if (!hasWritten || programmingErrorIn(error) !== undefined) throw error;
    throw Object.assign(new Refused('aborted'), { cause: error });
  }
  if ((await transaction.commit()) === false)
    throw new TypeError('commit has resolved with false; after a conflict, it must reject with Refused');
  return results;
}

/** What a store has returned, as a list or a number. Anything else stays as it is, for the check to report. */
function decoded(stored: unknown): unknown {
  if (Array.isArray(stored)) return [...stored];
  const [, elements] = /^\[(.+)\]$/.exec(typeof stored === 'string' ? stored : '') ?? [];
  return elements?.split(',').map((element) => writtenValue(element.trim())) ?? writtenValue(stored);
}
