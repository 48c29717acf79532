/** Notices connections that requests keep, long before the pool is empty. */
import { duration } from '../../protocols/options.ts';
import { addTo } from '../check/collections.ts';
import { failed, passed, type Violation } from '../check/index.ts';
import { pending } from '../check/verdict.ts';
import type { Check, FinishedRun } from '../engine/scenario/catalogue/content.ts';

type KeptConnection = NonNullable<FinishedRun['keptConnections']>[number];

const check = 'connections-returned';
/**
 * How many requests must keep a connection for it to count as a leak. One or two may do so on purpose, such as a first request that takes a
 * lock or starts workers.
 */
const pileMin = 3;

export const returnsConnections: Check = {
  name: check,
  about: 'Borrowed connections and open transactions do not pile up as a request is repeated.',
  kind: 'history',
  timing: ({ grace }) => ({ class: 'liveness', due: ['quiet'], timeoutMs: Number(grace) }),
  options: {
    grace: duration(60_000, 'How long the run waits for work that continues after a response has been sent.'),
  },
  hasSubject: ({ keptConnections }) => keptConnections !== undefined,
  judge({ keptConnections = [], healed, faultTimeline, plannedEndUs = Number.POSITIVE_INFINITY }, { grace }) {
    const piles = new Map<string, KeptConnection[]>();
    for (const kept of keptConnections) {
      const { host, service, statement, isInTransaction, sinceUs } = kept;
      // Skip requests answered after the planned end of the run, since they have not had the whole grace period.
      if (sinceUs <= plannedEndUs && healed?.has(host) !== false)
        addTo(piles, JSON.stringify([host, service, statement?.kind, isInTransaction]), kept);
    }
    const high = [...piles.values()].filter(isHigh);
    if (high.length === 0) return passed;
    const dueUs = (faultTimeline.endUs ?? Number.POSITIVE_INFINITY) - Number(grace) * 1000;
    const leaked = high.find((pile) => isHigh(pile.filter(({ sinceUs }) => sinceUs <= dueUs)));
    return leaked === undefined
      ? pending('the run ended before requests had time to return their connections')
      : failed(violationOf(leaked));
  },
};

const isHigh = (pile: readonly KeptConnection[]): boolean =>
  new Set(pile.map(({ operation }) => operation)).size >= pileMin;

function violationOf(pile: readonly KeptConnection[]): Violation {
  const { host, service, request, operation, statement, isInTransaction } = pile[0]!;
  const what = isInTransaction
    ? `has left ${pile.length} transactions open on ${service}`
    : `has not returned ${pile.length} connections to ${service} to their pool`;
  const last = statement === undefined ? 'sent no statement' : `last sent: ${statement.text}`;
  const first = pile.slice(0, pileMin);
  return {
    check,
    message: `${host} ${what} after answering requests such as ${request}, which ${last}`,
    evidence: { type: 'leak', request, operation, isInTransaction },
    about: {
      hosts: [host],
      ids: first.map(({ operation }) => operation),
      sinceUs: first.map(({ sinceUs }) => sinceUs),
    },
  };
}
