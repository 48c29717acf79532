/**
 * A *stampede* is a burst of reads that all miss a cache, and each load the entry for themselves (Nishtala et al., *Scaling Memcache at
 * Facebook*, NSDI 2013, §3.2.1, where it is called a thundering herd). The evidence for a cache is that reads one at a time share a load.
 */

import { distinctBy, groupBy } from '../../../check/collections.ts';
import { type Cause, shownByOperations, type Violation } from '../../../check/index.ts';
import type { Access } from '../../../engine/world/programs/accesses.ts';
import { kindOfData } from '../../../engine/world/programs/footprints.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import type { AgendaItem, CachedRead } from '../agenda.ts';
import { burstOf, isBurst } from '../judge/copies.ts';
import { dataIn, dataNames, marked } from '../judge/diagnosis.ts';
import {
  type Call,
  type ClientMove,
  callsOf,
  type Experiment,
  hasSucceeded,
  type Observed,
  type Round,
  replicaOf,
  routeOf,
  routeTextOf,
} from '../experiment.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import { kindOfLoad, loadsBeyond, loadsOf } from '../survey/loads.ts';
import { duplicateOf } from '../moves.ts';
import { noteAbandoned, type SearchContext, type TriedItem } from './schedule-search.ts';
import type { TestedSystem } from '../system.ts';
import { evidenceOf, namesOf, roughly } from '../judge/violation.ts';

/** The usual lifetimes of entries, in seconds. A burst comes just after each, since a cache may treat an entry that has only just expired in another way. */
const lifetimes = [
  ...[0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 15, 20, 30, 45],
  ...[1, 1.5, 2, 3, 5, 10, 15, 20, 30, 60, 120, 360, 720, 1440].map((minutes) => minutes * 60),
];
const marginUs = 20_000;
const rateWindowUs = 61_000_000;
/** A load that follows the response gets so long. */
const lateLoadUs = 1_000_000;
/** Three requests fit side by side in a report. */
const sizes = { small: 3, cold: 12 };

/** The loads beyond those of a hit that several calls have made on one machine, in groups of the same kind. */
function repeatedLoads(calls: readonly Call[], hit: Call): Access[][] {
  const misses = calls.flatMap((call) => loadsBeyond(call, hit));
  const groups = groupBy(misses, (load) => `${load.host} ${kindOfLoad(load)}`);
  return [...groups.values()].filter((loads) => new Set(loads.map(({ task }) => task.operation)).size > 1);
}

const stampedeCause = (read: Call, loads: readonly Access[], entries: Lab['entries']): Cause => ({
  name: `cache stampede in ${routeTextOf(read)} on ${dataNames(
    loads.flatMap(({ reads }) => reads),
    entries,
  )}`,
  identity: {
    kind: 'cache stampede',
    routes: [routeOf(read)],
    data: dataIn(
      loads.flatMap(({ reads }) => reads),
      entries,
    ),
  },
  severity: 'warning',
  kind: 'cache stampede',
});

/** Whether a round is there to show a stampede: a burst of reads that names its machine. */
export const isCacheBurst = (round: Round, { support }: TestedSystem): boolean =>
  isBurst(round) && support.isRead(round[0]!) && replicaOf(round[0]!) !== undefined;

/** Follows one read through its bursts. */
interface Watched extends Required<CachedRead> {
  readonly cold: readonly Call[];
  /** One for each lifetime so far. Their footprints may still grow. */
  readonly later: Call[][];
}

const isServed = (burst: readonly Call[]): boolean => burst.filter(hasSucceeded).length > 1;
const kindsLoadedBy = (calls: readonly Call[], { hit }: Watched): string[] =>
  calls.flatMap((call) => loadsBeyond(call, hit)).map(kindOfLoad);
const beginUsOf = ([first]: readonly Call[]): number => first!.operation.callUs!;
const endUsOf = (calls: readonly Call[]): number =>
  Math.max(...calls.map(({ operation }) => operation.returnUs ?? 0));
const dueUsOf = ({ cold, later }: Watched): number =>
  endUsOf(cold) + lifetimes[later.length]! * 1e6 + marginUs;

/**
 * Sends a burst of each read to a system that has just started, and then again after each of the usual lifetimes, until it loads once more.
 * All of that takes one world, so a cache that several reads share is tried with the first of them.
 * @throws WorldEnded the system cannot be simulated
 */
export async function tryStampedes(item: AgendaItem, context: SearchContext): Promise<TriedItem> {
  context.system.announce(`looking for stampedes in ${item.name}`);
  const search = new StampedeSearch(item, context);
  if (!(await unlessAbandoned(search.run().then(() => true))))
    noteAbandoned(search.tried, item.name, context.lab);
  await context.lab.close();
  return search.tried;
}

class StampedeSearch {
  readonly tried: TriedItem = {
    collisions: 0,
    faults: 0,
    suspects: [],
    omissions: [],
    isCutShort: false,
    caches: {},
  };
  readonly #item: AgendaItem;
  readonly #context: SearchContext;
  #beginUs = 0;

  constructor(item: AgendaItem, context: SearchContext) {
    this.#item = item;
    this.#context = context;
  }

  async run(): Promise<void> {
    const { lab } = this.#context;
    const reads: Required<CachedRead>[] = [];
    for (const { move, hit } of this.#item.cachedReads!)
      reads.push({ move, hit: hit ?? (await this.#hitOf(move)) });
    await lab.close();
    [, this.#beginUs] = (await lab.observe(this.#experimentOf([]))).periodUs;
    let watched: Watched[] = [];
    for (const read of reads) {
      let cold = await lab.sendAt(0, this.#burstOf(read, sizes.cold));
      // The bursts of other reads may have used up a rate limit.
      if (cold !== undefined && !cold.some(hasSucceeded))
        cold = await lab.sendAt(
          endUsOf(cold) + rateWindowUs,
          this.#burstOf(read, sizes.cold, lifetimes.length + 1),
        );
      if (cold !== undefined && isServed(cold)) watched.push({ ...read, cold, later: [] });
      else this.tried.omissions.push({ reason: 'refusal', path: [read.move.f] });
    }
    for (;;) {
      watched = watched.filter((read) => !this.#isSettled(read));
      const [next] = watched
        .filter(({ later }) => later.length < lifetimes.length)
        .sort((left, right) => dueUsOf(left) - dueUsOf(right));
      const calls =
        next && (await lab.sendAt(dueUsOf(next), this.#burstOf(next, sizes.small, next.later.length + 1)));
      if (calls === undefined) break;
      next!.later.push(calls);
    }
    if (watched.length > 0) await lab.sendAt(0, [], lateLoadUs);
    for (const read of watched) this.#isSettled(read);
  }

  async #hitOf(move: ClientMove): Promise<Call> {
    const { lab } = this.#context;
    const { calls } = await lab.observe(this.#experimentOf([move]));
    return (await lab.hitInBurst(move)) ?? calls[0]!;
  }

  #experimentOf(round: Round, fill: readonly Round[] = []): Experiment {
    return { state: [...this.#item.state, ...fill], round, probes: [], settleUs: 0 };
  }

  #burstOf({ move }: CachedRead, size: number, number = 0): Round {
    return burstOf(move, size, this.#context.system.support.requests, number);
  }

  /** Notes what the bursts of a read have shown so far, and returns whether later ones would show nothing more. */
  #isSettled(read: Watched): boolean {
    const { move, cold, later } = read;
    const served = later.filter(isServed);
    const [loaded, reloaded] = [kindsLoadedBy(cold, read), kindsLoadedBy(served.flat(), read)];
    // An entry that was there from the beginning has aged since then.
    const filledUs = loaded.length > 0 ? beginUsOf(cold) : this.#beginUs;
    const isSettled =
      this.#suspect(read, cold) ||
      later.some((calls) => this.#suspect(read, calls, beginUsOf(calls) - filledUs + marginUs)) ||
      (reloaded.length > 0 && loaded.every((kind) => reloaded.includes(kind)));
    if (isSettled || loaded.length > 0)
      this.tried.caches![move.f] = isSettled ? {} : { lastedUs: beginUsOf(served.at(-1) ?? cold) - filledUs };
    return isSettled;
  }

  /**
   * Returns whether a burst has repeated a load.
   * @param restUs the time since the entry was filled, unless it is cold
   */
  #suspect(read: Watched, calls: readonly Call[], restUs?: number): boolean {
    const loads = repeatedLoads(calls, read.hit).flat();
    const fill = restUs === undefined ? [] : [[{ ...duplicateOf(read.move, 'w'), restUs }]];
    for (const size of loads.length === 0 ? [] : new Set([sizes.small, calls.length]))
      this.tried.suspects.push({
        experiment: this.#experimentOf(this.#burstOf(read, size), fill),
        cause: stampedeCause(calls[0]!, loads, this.#context.lab.entries),
        culprit: read.move.f,
        mayFade: false,
        routine: [],
      });
    return loads.length > 0;
  }
}

/**
 * The violation for a burst of reads in which one machine has made a load more often than all machines do one at a time.
 * @param serial the same reads one at a time
 * @param hit one that has found the entry
 */
export function stampedeViolation(
  seen: Observed,
  serial: Observed,
  entries: Lab['entries'],
  hit: Call = callsOf(serial).at(-1)!,
): Violation | undefined {
  const [calls, usual] = [callsOf(seen), callsOf(serial)];
  const countOf = (kind: string, among: readonly Call[]) =>
    among.flatMap(loadsOf).filter((load) => kindOfLoad(load) === kind).length;
  const shared = hasSucceeded(hit) ? loadsBeyond(usual[0]!, hit).map(kindOfLoad) : [];
  const groups = repeatedLoads(calls, hit).filter(([load]) => {
    const kind = kindOfLoad(load!);
    const onHost = calls.filter(({ footprint }) => footprint.some(({ host }) => host === load!.host));
    return shared.includes(kind) && countOf(kind, onHost) > countOf(kind, usual);
  });
  if (groups.length === 0) return undefined;

  const [loads] = groups as [Access[]];
  const loaders = calls.filter(({ footprint }) => loads.some((load) => footprint.includes(load)));
  const [{ host, store, reads }] = loads as [Access];
  const source = distinctBy(reads.map(kindOfData)).join(' and ');
  const filler = seen.earlier.findLast(({ operation }) => operation.title === calls[0]!.operation.title);
  const occasion = filler
    ? `${roughly(calls[0]!.operation.callUs! - filler.operation.callUs!)} after the read before them`
    : 'at a cold cache';
  const culprits = loaders.slice(0, sizes.small);
  const sharers = usual.filter((call) => loadsBeyond(call, hit).length > 0).length;
  return {
    check: serialEquivalenceCheck,
    message: `when ${namesOf(calls)} arrived together ${occasion}, ${host} ${store === 'call' ? 'called' : 'queried'} ${source} for ${loaders.length === calls.length ? 'each' : loaders.length} of them; one at a time, it only does so for ${sharers === 1 ? 'the first' : sharers}`,
    ...shownByOperations(culprits.map(({ operation }) => operation)),
    evidence: evidenceOf(
      [...seen.earlier, ...calls].flatMap(({ operation, isUnsent }) => (isUnsent ? [] : { operation })),
      culprits,
      culprits.flatMap((call, at) =>
        marked(
          call,
          loads.filter((load) => call.footprint.includes(load)),
          at === 0 ? 'load' : 'repeated load',
        ),
      ),
    ),
    cause: stampedeCause(calls[0]!, groups.flat(), entries),
  };
}

/** Sends the reads of a burst one at a time, and says whether the burst was a stampede. */
export async function stampedeIn(lab: Lab, experiment: Experiment, seen: Observed) {
  const calls = callsOf(seen);
  // A cache may answer first and load afterwards. The next read must wait for that, but not until the entry expires again.
  const lateUs = calls.flatMap((call) => loadsOf(call).map(({ atUs }) => atUs - call.operation.returnUs!));
  const settleUs = Math.max(0, ...lateUs) + marginUs;
  const order = [...calls.keys()];
  const serial = await lab.observe({ ...experiment, probes: [], settleUs }, { order, isPatient: true });
  const found = (hit?: Call) => stampedeViolation(seen, serial, lab.entries, hit);
  return found() && found(await lab.hitInBurst(experiment.round[0]!));
}
