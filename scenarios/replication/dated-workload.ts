/** Clients that ask how old a value may be, and whether the answers are true. */
import type { Host } from '../../protocols/host.ts';
import { type Dated, type DatedClient, datedClients } from '../../protocols/replication/index.ts';
import { failed, inconclusive, type Operation, passed, shownByOperations } from '../../sim/check/index.ts';
import type { Check, Question, Workload, WorkloadContext } from '../../sim/index.ts';

export const dated: Workload<DatedClient> = {
  name: 'dated',
  about: 'writes to many keys, and reads that say how old their values may be',
  needs: datedClients,
  options: {
    reads: { type: 'integer', default: 60, min: 0, max: 100, about: 'Percentage of reads.' },
  },
  operations: ['put', 'read'],
  checks: ['age-covers-missing', 'progress'],
  program: (context) => async (host: Host<never>) => {
    const { keys, options, thinkUs } = context;
    const perform = performer(context, host);
    for (;;) {
      await host.clock.sleep(host.random.below(2 * thinkUs + 1, 'think') / 1000);
      const key = keys[host.random.below(keys.length, 'key')]!;
      const isRead = host.random.below(100, 'read') < Number(options.reads);
      await perform(isRead ? { f: 'read', key } : { f: 'put', key, value: context.fresh() });
    }
  },
  performer,
};

function performer(context: WorkloadContext<DatedClient>, host: Host<never>) {
  const store = context.connect(host);
  const session = context.session(host);
  return (question: Question) =>
    session.operate(question, async () => {
      const { f, key = '', value } = question;
      if (f === 'read') {
        const { value: found, ageMs } = await store.read(key);
        // Histories are stored as JSON.
        return { value: { value: found, ageMs: Math.min(ageMs, Number.MAX_SAFE_INTEGER) } };
      }
      await store.put(key, value as number);
      return {};
    });
}

/** Nothing is ever deleted, so a key without a value is one whose writes are all missing. */
export const ageCoversMissing: Check = {
  name: 'age-covers-missing',
  about: 'A read misses no write that is older than the age that it reports.',
  kind: 'history',
  options: {
    within: {
      type: 'duration',
      default: 0,
      min: 0,
      about: 'How long it takes a server to notice that it does not reach another one.',
    },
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
