/** The hits and misses of caches. They follow from what clients read, and from the entries that caches report to their contract. */
import { countWhile, getOrCreate } from '../../../sim/check/collections.ts';
import { same } from '../../../sim/check/plain.ts';
import type { Operation, TraceEvent } from '../../../sim/engine/index.ts';
import type { Flight } from './flights.ts';
import { Track } from './track.ts';

export interface LookupCounts {
  readonly hits: number;
  readonly misses: number;
  readonly isLatestHit: boolean;
}

type Entries = Readonly<Record<string, unknown>>;
type Message = Pick<Flight, 'from' | 'to' | 'sentUs' | 'endUs' | 'loss'>;

export class Lookups {
  readonly #counts = new Map<string, Track<LookupCounts>>();

  /** @param flights in the order of sending */
  constructor(trace: readonly TraceEvent[], history: readonly Operation[], flights: readonly Message[]) {
    const caches = entriesOfCaches(trace);
    if (caches.size === 0) return;
    const arrivals = flights.filter(({ to, loss }) => caches.has(to) && loss === undefined);
    const bySender = Map.groupBy(arrivals, ({ from }) => from);
    const lookups = history.flatMap((read) => {
      const request = read.f === 'get' && firstDuring(read, bySender.get(read.client ?? '') ?? []);
      if (!request) return [];
      const { to: cache, endUs: atUs } = request;
      return { cache, atUs, isHit: isServedFrom(caches.get(cache)!.at(atUs) ?? {}, read) };
    });
    for (const { cache, atUs, isHit } of lookups.sort((left, right) => left.atUs - right.atUs)) {
      const counts = getOrCreate(this.#counts, cache, () => new Track<LookupCounts>());
      const { hits = 0, misses = 0 } = counts.last ?? {};
      counts.set(atUs, { hits: hits + Number(isHit), misses: misses + Number(!isHit), isLatestHit: isHit });
    }
  }

  /** Undefined unless the machine is a cache that has been asked by then. */
  countsAt(host: string, atUs: number): LookupCounts | undefined {
    return this.#counts.get(host)?.at(atUs);
  }
}

function entriesOfCaches(trace: readonly TraceEvent[]): Map<string, Track<Entries>> {
  const caches = new Map<string, Track<Entries>>();
  for (const event of trace) {
    if (event.type !== 'fact' || event.contract !== 'cache' || event.fact.type !== 'caches') continue;
    const entries = getOrCreate(caches, event.host ?? '', () => new Track<Entries>());
    entries.set(event.atUs, event.fact.entries as Entries);
  }
  return caches;
}

function firstDuring({ callUs = 0, returnUs }: Operation, messages: readonly Message[]): Message | undefined {
  const first = messages[countWhile(messages, ({ sentUs }) => sentUs < callUs)];
  return first !== undefined && first.sentUs < (returnUs ?? Number.POSITIVE_INFINITY) ? first : undefined;
}

/** A cache may have an entry that is too old for the reader, who then gets another value. */
const isServedFrom = (entries: Entries, { key = '', type, output }: Operation): boolean =>
  Object.hasOwn(entries, key) && (type !== 'ok' || same(entries[key], output));
