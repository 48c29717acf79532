/** The requests that clients have repeated. A lost answer does no harm by itself, but the retry that follows it may. */
import type { TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

type Delivery = TraceEventOf<'deliver'>;

/** Only the latest retries are shown. */
const retriesMax = 3;

/** The first retry of each request that reached a server more than once, because its client had received no answer. */
export function retryCandidates({ trace, record, past }: Scene): Candidate[] {
  const deliveries = trace.filter((event): event is Delivery => event.type === 'deliver');
  const retries = record.hosts.flatMap(({ host, isServer }) => {
    if (isServer) return [];
    const operationOf = ({ sentUs = 0 }: Delivery) =>
      record.history.find(
        ({ client, callUs = 0, returnUs }) =>
          client === host && callUs <= sentUs && sentUs < (returnUs ?? Number.POSITIVE_INFINITY),
      );
    // Within an operation, each attempt may have a new id. Elsewhere, only the contents show that two calls are the same.
    const repeats = (later: Delivery, first: Delivery) =>
      later.sentUs !== first.sentUs &&
      operationOf(later) === operationOf(first) &&
      (operationOf(first) !== undefined ||
        (later.role === 'call' && JSON.stringify(later.body) === JSON.stringify(first.body)));
    const eventOnClient = ({ from, cause, event }: Delivery) => (from === host ? cause : event);
    const exchange = deliveries
      .filter(({ from, to }) => from === host || to === host)
      .sort((left, right) => eventOnClient(left) - eventOnClient(right));
    const unanswered = new Map<string, Delivery>();
    const retryOf = new Map<Delivery, Delivery>();
    for (const packet of exchange) {
      const first = unanswered.get(packet.message);
      if (packet.to === host) unanswered.clear();
      else if (first === undefined || !repeats(packet, first)) unanswered.set(packet.message, packet);
      else if (!retryOf.has(first) && past.has(packet.event)) retryOf.set(first, packet);
    }
    return [...retryOf];
  });
  return retries
    .map(([firstAttempt, event]): Candidate => {
      const { atUs, seq, sentUs = atUs } = event;
      return {
        step: { type: 'packet', atUs, event, underWayUs: atUs - sentUs, firstAttempt },
        seq,
        score: 0,
      };
    })
    .sort((left, right) => left.seq - right.seq)
    .slice(-retriesMax);
}
