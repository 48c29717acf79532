import { duration } from '../../protocols/options.ts';
import { type Dated, datedClients } from '../../protocols/replication/main.ts';
import { failed, inconclusive, type Operation, passed, shownByOperations } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { percentage, readingKeys, repeatedly } from '../general/workload.ts';

export const dated = defineWorkload({
  name: 'dated',
  about: 'writes to many keys, and reads that say how old their values may be',
  needs: datedClients,
  calls: ['read', 'put'],
  options: {
    reads: percentage(60, 'reads.'),
  },
  operations: ['put', 'read'],
  checks: ['age-covers-missing', 'progress'],
  readBack: readingKeys('read'),
  probe: async ({ attempt }, key, { fresh }) =>
    (await attempt({ f: 'put', key, value: fresh() })) && attempt({ f: 'read', key }),
  handlers: ({ client, operate }) => ({
    put: (question) =>
      operate(question, async () => {
        await client.put(question.key ?? '', question.value as number);
        return {};
      }),
    read: (question) =>
      operate(question, async () => {
        const { value, ageMs } = await client.read(question.key ?? '');
        // Histories are stored as JSON.
        return { value: { value, ageMs: Math.min(ageMs, Number.MAX_SAFE_INTEGER) } };
      }),
  }),
  generate: repeatedly(({ random, options, anyKey, fresh }) => {
    const key = anyKey();
    const isRead = random.below(100, 'read') < options.reads;
    return isRead ? { f: 'read', key } : { f: 'put', key, value: fresh() };
  }),
});

/** Nothing is ever deleted, so a key without a value is one whose writes are all missing. */
export const ageCoversMissing: Check = {
  name: 'age-covers-missing',
  about: 'A read misses no write that is older than the age that it reports.',
  kind: 'history',
  options: {
    within: duration(0, 'How long it takes a server to notice that it does not reach another one.'),
  },
  fits: ({ name }) => name === 'dated',
  judge({ history }, { within }) {
    const reads = history.filter(({ f, type }) => f === 'read' && type === 'ok');
    if (reads.length === 0) return inconclusive('no read succeeded');
    for (const read of reads) {
      const { value, ageMs } = read.output as Pick<Dated, 'value' | 'ageMs'>;
      const sinceUs = (read.callUs ?? 0) - (ageMs + Number(within)) * 1000;
      const isMissed = ({ f, type, key, returnUs }: Operation) =>
        f === 'put' && type === 'ok' && key === read.key && (returnUs ?? Number.POSITIVE_INFINITY) < sinceUs;
      const missed = value === null ? history.find(isMissed) : undefined;
      if (missed === undefined) continue;
      const message =
        `${read.client} read nothing from "${read.key}", and at most the writes of the last ${Math.round(ageMs)} ms should ` +
        `have been missing; ${missed.client} had written ${missed.value} before`;
      return failed({ check: 'age-covers-missing', message, ...shownByOperations([missed, read]) });
    }
    return passed;
  },
};
