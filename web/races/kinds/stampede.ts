/**
 * A *stampede* is a burst of reads that all miss a cache, and each load the entry for themselves (Nishtala et al., *Scaling Memcache at
 * Facebook*, NSDI 2013, §3.2.1, where it is called a thundering herd). The evidence for a cache is that reads one at a time share a load.
 */

import type { Cause } from '../../../sim/check/cause.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { roughly } from '../../../sim/check/plain.ts';
import { shownByOperations, type Violation } from '../../../sim/check/verdict.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { isSql, kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { causeOfKind } from '../../../sim/http/evidence.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import type { ClientMove, Experiment, Round } from '../experiment.ts';
import { isDisturbed, rateWindowUs, sequenceOf, unscheduled } from '../experiment.ts';
import { burstOf, sizeMax } from '../judge/copies.ts';
import { dataIn, dataNames, marked } from '../judge/diagnosis.ts';
import { evidenceOf, namesOf } from '../judge/violation.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import { duplicateOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, routeOf, routeTextOf } from '../observation.ts';
import { kindOfLoad, loadsBeyond, loadsOf } from '../survey/loads.ts';
import { ranks } from '../survey/pairs.ts';
import { stateOf } from '../survey/profiles.ts';
import type { AgendaItem, ExperimentKind, Proposal, SearchContext, SurveyResult } from './kind.ts';
import { judgementOf, TriedItem } from './kind.ts';

/**
 * Common lifetimes of cache entries, in seconds. We send a burst just after each one has passed, because a cache may handle an entry that
 * has only just expired differently from an older one.
 */
const lifetimes = [
  ...[0.1, 0.25, 0.5, 1, 2, 3, 5, 10, 15, 20, 30, 45],
  ...[1, 1.5, 2, 3, 5, 10, 15, 20, 30, 60, 120, 360, 720, 1440].map((minutes) => minutes * 60),
];
const work = 1_000;
const marginUs = 20_000;
/** How long to wait for a cache that responds first and reloads its entry afterwards. */
const lateLoadUs = 1_000_000;
/** Three requests fit side by side in a report. */
const sizes = { small: 3, cold: 12 };

/**
 * Finds the loads that several calls duplicated on the same machine, grouped by machine and data source. Loads that also happen on a cache
 * hit (`hit`) are ignored.
 */
function repeatedLoads(calls: readonly Call[], hit: Call): Access[][] {
  const misses = calls.flatMap((call) => loadsBeyond(call, hit));
  const groups = Map.groupBy(misses, (load) => `${load.host} ${kindOfLoad(load)}`);
  return [...groups.values()].filter((loads) => new Set(loads.map(({ task }) => task.operation)).size > 1);
}

function stampedeCause(read: Call, loads: readonly Access[], entries: Lab['entries']): Cause {
  const places = loads.flatMap(({ reads }) => reads);
  const name = `cache stampede in ${routeTextOf(read)} on ${dataNames(places, entries)}`;
  const data = dataIn(places, entries);
  return causeOfKind('cache stampede', 'warning', name, { routes: [routeOf(read)], data });
}

/** A read that may come from a cache. */
interface CachedRead {
  /** The read, which names the machine that it is sent to. */
  readonly move: ClientMove;
  /** What the read does on a cache hit, if known. */
  readonly hit?: Call;
}

export const stampede: ExperimentKind = {
  name: 'stampede',
  about:
    'Many copies of a read go to one machine at once. It must not load their data more often than it does one at a time.',
  roundSize: [2, sizeMax],
  readsEverything: false,
  sendsCopies: true,
  propose,
  itemsLike: ({ state, round: [read] }) => [
    stampedeItem(
      state.filter((earlier) => !isDisturbed(earlier) && earlier[0]!.f !== read!.f),
      [{ move: unscheduled(read!) }],
    ),
  ],
  async judge(experiment, seen, { lab }) {
    const calls = callsOf(seen);
    // A cache may answer first and load afterwards. The next read must wait for that, but not until the entry expires again.
    const lateUs = calls.flatMap((call) => loadsOf(call).map(({ atUs }) => atUs - call.operation.returnUs!));
    const settleUs = Math.max(0, ...lateUs) + marginUs;
    const inTurn = { order: [...calls.keys()], awaitsBackground: true };
    const serial = await lab.observe({ ...experiment, probes: [], settleUs }, inTurn, 'cold');
    const found = (hit?: Call) => stampedeViolation(seen, serial, lab.entries, hit);
    return judgementOf(experiment, found() && found(await lab.hitInBurst(experiment.round[0]!)));
  },
};

/**
 * Proposes stampede searches for the reads that look cached: they load less when repeated, or may answer from memory. Reads that need the
 * same starting state share one search.
 */
function propose({ profiled, moves }: SurveyResult): Proposal[] {
  const { profiles, system } = profiled;
  if (system.scenario.workload.clients < 2) return [];
  const all = [...profiles.values()];
  // A cache may be filled when the program starts, or by a write.
  const hasSource =
    Object.values(system.scenario.machines).length > 1 ||
    all.some(({ situations }) => situations[0]!.call.readWriteSet.some(isSql));
  const cached = all.filter(
    ({ situations: [first], repeated, mayUseMemory }) =>
      repeated && ((hasSource && mayUseMemory) || loadsBeyond(first!.call, repeated).length > 0),
  );
  const groups = Map.groupBy(
    distinctBy(cached, ({ situations }) => moves.signatureOf(situations[0]!.call.operation)),
    ({ situations }) => JSON.stringify(stateOf(situations[0]!)),
  );
  return [...groups.values()].map((group) => {
    const cachedReads = group.map(({ situations: [first], repeated }, at) => ({
      move: withValues(duplicateOf(first!.walk.at(-1)!, `r${at}`), { replica: first!.call.servedBy }),
      hit: repeated!,
    }));
    const { state } = profiled.experimentOf(stateOf(group[0]!.situations[0]!), []);
    return { item: stampedeItem(state, cachedReads), rank: ranks.stampedes, work };
  });
}

/**
 * Sends a burst of each read to a freshly started system, then another after each of the `lifetimes`, until the read reloads its data. All
 * this happens in one simulation, so a cache that several reads share is tested only through the first of them.
 */
function stampedeItem(state: readonly Round[], reads: readonly CachedRead[]): AgendaItem {
  const name = reads.map(({ move }) => move.f).join(', ');
  return {
    name,
    subject: sequenceOf(
      [...state, []],
      0,
      reads.map(({ move }) => move),
    ),
    async search(context) {
      context.system.announce(`looking for stampedes in ${name}`);
      const search = new StampedeSearch(state, reads, context);
      return (await unlessAbandoned(search.run())) ?? search.tried.abandoned(name, context.lab);
    },
  };
}

/** Follows one read through its bursts. */
interface Watched extends Required<CachedRead> {
  readonly cold: readonly Call[];
  /** The bursts after the cold one, one for each lifetime tried so far. Background loads may still be added to their read and write sets. */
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

class StampedeSearch {
  readonly tried = new TriedItem();
  readonly #state: readonly Round[];
  readonly #reads: readonly CachedRead[];
  readonly #context: SearchContext;
  #beginUs = 0;

  constructor(state: readonly Round[], reads: readonly CachedRead[], context: SearchContext) {
    this.#state = state;
    this.#reads = reads;
    this.#context = context;
    this.tried.experiments = 1;
  }

  async run(): Promise<TriedItem> {
    const { lab } = this.#context;
    const reads: Required<CachedRead>[] = [];
    for (const { move, hit } of this.#reads) reads.push({ move, hit: hit ?? (await this.#hitOf(move)) });
    [, this.#beginUs] = (await lab.observe(sequenceOf([...this.#state, []]), undefined, 'cold')).periodUs;
    // The bursts fill the caches.
    lab.noteLastingEffects();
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
      else this.tried.omissions.push({ reason: 'throttled', path: [read.move.f] });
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
    return this.tried;
  }

  async #hitOf(move: ClientMove): Promise<Call> {
    const { lab } = this.#context;
    const { calls } = await lab.observe(sequenceOf([...this.#state, [move]]));
    return (await lab.hitInBurst(move)) ?? calls[0]!;
  }

  #experimentOf(round: Round, fill: readonly Round[]): Experiment {
    return { kind: stampede.name, state: [...this.#state, ...fill], round, probes: [], settleUs: 0 };
  }

  #burstOf({ move }: CachedRead, size: number, number = 0): Round {
    return burstOf(move, size, this.#context.system.support.requests, number);
  }

  /** Notes what the bursts of a read have shown so far, and returns whether later ones would show nothing more. */
  #isSettled(read: Watched): boolean {
    const { move, cold, later } = read;
    const served = later.filter(isServed);
    const [loaded, reloaded] = [kindsLoadedBy(cold, read), kindsLoadedBy(served.flat(), read)];
    // If the cold burst loaded nothing, the entry was already cached, so measure its age from the start of the search.
    const filledUs = loaded.length > 0 ? beginUsOf(cold) : this.#beginUs;
    const isSettled =
      this.#suspect(read, cold) ||
      later.some((calls) => this.#suspect(read, calls, beginUsOf(calls) - filledUs + marginUs)) ||
      (reloaded.length > 0 && loaded.every((kind) => reloaded.includes(kind)));
    if (isSettled || loaded.length > 0)
      this.tried.coverage.push({
        caches: { [move.f]: isSettled ? {} : { lastedUs: beginUsOf(served.at(-1) ?? cold) - filledUs } },
      });
    return isSettled;
  }

  /**
   * Builds an experiment that reproduces a burst as we saw it: after all earlier bursts of the same read, at the same intervals. Any of
   * those may have affected when the cache entry expires.
   */
  #asSeen(read: Watched, calls: readonly Call[]): Experiment {
    const all = [read.cold, ...read.later];
    const earlier = all.slice(0, all.indexOf(calls)).map((burst, at): Round => {
      const [first, ...others] = this.#burstOf(read, burst.length, at + 1);
      return [{ ...first!, restUs: beginUsOf(all[at + 1]!) - beginUsOf(burst) }, ...others];
    });
    return this.#experimentOf(this.#burstOf(read, calls.length), earlier);
  }

  /**
   * Returns whether a burst has repeated a load.
   * @param restUs the time since the entry was filled, unless it is cold
   */
  #suspect(read: Watched, calls: readonly Call[], restUs?: number): boolean {
    const loads = repeatedLoads(calls, read.hit).flat();
    const fill = restUs === undefined ? [] : [[{ ...duplicateOf(read.move, 'w'), restUs }]];
    const simple = [...new Set([sizes.small, calls.length])].map((size) =>
      this.#experimentOf(this.#burstOf(read, size), fill),
    );
    const asSeen = restUs === undefined ? [] : [this.#asSeen(read, calls)];
    for (const experiment of loads.length === 0 ? [] : [...simple, ...asSeen])
      this.tried.suspects.push({
        experiment,
        cause: stampedeCause(calls[0]!, loads, this.#context.lab.entries),
        culprit: read.move.f,
        mayFade: false,
        routine: [],
      });
    return loads.length > 0;
  }
}

/**
 * Returns a violation if one machine ran a load more often during a burst than all machines together do when the reads come one at a time.
 * @param serial the same reads, sent one at a time
 * @param hit a call that hit the cache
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
  const shared = hasSucceeded(hit) ? usual.flatMap((call) => loadsBeyond(call, hit)).map(kindOfLoad) : [];
  const groups = repeatedLoads(calls, hit).filter(([load]) => {
    const kind = kindOfLoad(load!);
    const onHost = calls.filter(({ readWriteSet }) => readWriteSet.some(({ host }) => host === load!.host));
    return shared.includes(kind) && countOf(kind, onHost) > countOf(kind, usual);
  });
  if (groups.length === 0) return undefined;

  const [loads] = groups as [Access[]];
  const loaders = calls.filter(({ readWriteSet }) => loads.some((load) => readWriteSet.includes(load)));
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
    message: `when ${namesOf(calls)} arrived together ${occasion}, ${host} ${store === 'call' ? 'called' : 'queried'} ${source} for ${loaders.length === calls.length ? 'each' : loaders.length} of them; one at a time, it only does so for ${sharers === 1 && loadsBeyond(usual[0]!, hit).length > 0 ? 'the first' : sharers}`,
    ...shownByOperations(culprits.map(({ operation }) => operation)),
    evidence: evidenceOf(
      [...seen.earlier, ...calls].flatMap(({ operation, isUnsent }) => (isUnsent ? [] : { operation })),
      culprits,
      culprits.flatMap((call, at) =>
        marked(
          call,
          loads.filter((load) => call.readWriteSet.includes(load)),
          at === 0 ? 'load' : 'repeated load',
        ),
      ),
    ),
    cause: stampedeCause(calls[0]!, groups.flat(), entries),
  };
}
