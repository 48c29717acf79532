/**
 * Draws a seed's values for the settings that vary, from the alternatives that the file lists or else from the values in this module.
 * With the latter, most seeds get a short run in which much happens: few machines and keys, messages that take a good part of a timeout,
 * and a fault every few operations. Such runs are cheap, and most bugs need no more. All times are multiples of the protocol's own.
 *
 * A protocol of a user may have long timeouts that no run has shown. If waiting for them is cheap, some runs are *slow*: their pace is that of
 * such a timeout. Neither they nor runs with thousands of operations are spent on built-in protocols, whose timeouts and limits are options.
 *
 * If all settings were drawn independently, hardly any seed would have all that a bug of concurrency needs. So some runs are *contended*: a few
 * clients keep using one key on the smallest cluster.
 */
import type { OptionTable } from '../../../../protocols/options.ts';
import type { Choices, Odds } from '../../kernel/choices.ts';
import { alternativesOf, countsOf } from '../../scenario/alternatives.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import type { Workload } from '../../scenario/catalogue/workload.ts';
import { merged } from '../../scenario/changes.ts';
import { isPossible, keepsGuarantees } from '../../scenario/guarantees.ts';
import { type System, systemOf } from '../../scenario/machines/system.ts';
import { writeOption } from '../../scenario/notation/options.ts';
import { formatDuration, formatOdds, rounded } from '../../scenario/notation/units.ts';
import { workloadOf } from '../../scenario/notation/workload-model.ts';
import { writeDistribution, writeReorder } from '../../scenario/notation/write-values.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Changes, Scenario, TemporarySetting } from '../../scenario/scenario.ts';
import { medianUs } from '../../world/distribution.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { timeoutUsMax } from '../../world/machines/timeouts.ts';
import type { Distribution } from '../../world/spec.ts';
import { type Calibration, hiddenTimeouts, knownTimeouts, weightedTimeouts } from '../profile/calibration.ts';
import type { Profile } from '../profile/profile.ts';
import { type ChosenSetting, createSetting, withSettings } from './chosen.ts';
import { commonTimeoutsUs, mayBeSlow, rateOf, stopAfter } from './slow.ts';

interface DrawOptions {
  readonly catalogue: Catalogue;
  /** Without a calibration, all open times keep their defaults. */
  readonly profile: Profile;
  /** The odds of a contended run. */
  readonly contention: Odds;
}

/** The settings of one seed that differ from those of the scenario. */
export function drawVariedSettings(
  scenario: Scenario,
  choices: Choices,
  options: DrawOptions,
): ChosenSetting[] {
  return scenario.varied?.length ? new Draws(scenario, choices, options).all() : [];
}

/** The scale of a run, in microseconds. */
interface Pace {
  /** The system's timeout to which the frequency and the length of faults are scaled. */
  readonly timeoutUs: number;
  /** The time into which a few round trips and syncs must fit, or nothing would ever succeed. */
  readonly callTimeoutUs: number;
  /** How long a typical message takes, and a typical operation. */
  readonly latencyUs: number;
  readonly operationUs: number;
  readonly isSlow: boolean;
}

/**
 * One seed in this many keeps the defaults of all times, which makes a long, quiet run. For programs, such a run costs as much as fifty
 * short ones.
 */
const longSeeds = { protocols: 32, programs: 256 };
/**
 * The settings of a high-volume run. One in `seeds` of the long runs gets them, provided that `shortRunEvents` events are enough for
 * `operationsMin` operations.
 */
const volume = { seeds: 6, rate: 500, durationUs: 120_000_000, shortRunEvents: 30_000, operationsMin: 2000 };
/** One seed in so many has the largest cluster, whatever else it draws. Some mistakes with quorums only show if two servers may fail. */
const largeSeeds = 10;
/**
 * One seed in this many uses more keys than a cache or a similar limit has room for. A short run could not fill a capacity above
 * `capacityMax`.
 */
const overflowSeeds = 4;
const capacityMax = 16;
/**
 * One seed in `slowSeeds` runs at the pace of a long timeout. To keep such runs cheap, the timeout may normally be at most
 * `timersPerTimeoutMax` times the system's shortest timer.
 */
const slowSeeds = 3;
const timersPerTimeoutMax = 60;
/** The longest fault of a slow run, in timeouts. */
const slowFaultMax = 4;
/** Rough upper limits on the numbers of operations and faults in a run whose duration the scenario has fixed. */
const operationsMax = 1000;
const faultsMax = 100;
/** The least time that an operation is assumed to take. Rates are divided by that time, and a scenario may have no latency at all. */
const operationUsMin = 1000;

/** Draws the settings of one seed. In each list of values to pick from, the first is the default or the mildest one. */
class Draws {
  readonly #scenario: Scenario;
  readonly #choices: Choices;
  readonly #catalogue: Catalogue;
  readonly #profile: Profile;
  readonly #system: System;
  readonly #workload: Workload;
  readonly #isContended: boolean;
  readonly #settings: ChosenSetting[] = [];

  constructor(scenario: Scenario, choices: Choices, options: DrawOptions) {
    this.#scenario = scenario;
    this.#choices = choices;
    this.#catalogue = options.catalogue;
    this.#profile = options.profile;
    this.#system = systemOf(scenario, options.catalogue);
    this.#workload = workloadOf(scenario.workload, options.catalogue);
    this.#isContended = choices.chance(options.contention, 'draw contention');
  }

  all(): ChosenSetting[] {
    if (isOpen(this.#scenario)) this.#drawOpenSettings();
    if (this.#scenario.nemesis !== undefined) {
      this.#drawKinds();
      this.#scaleFaultTimes('every', [1, 4, 2, 0.5, 0.25]);
      this.#scaleFaultTimes('lasts', [1, 0.25, 0.5, 2]);
    }
    const quarters = this.#choices.below(5, 'vary');
    for (const { path, alternatives = [] } of this.#scenario.varied!) {
      const picked = this.#pickSometimes(`vary ${path}`, quarters, alternatives);
      if (picked !== undefined && isPossible(this.#with(picked.changes), this.#catalogue))
        this.#settings.push(createSetting(path, picked.value, picked.changes));
    }
    return this.#settings;
  }

  #drawOpenSettings(): void {
    const { calibration, kind } = this.#profile;
    this.#drawSystem();
    const clients = this.#drawWorkload();
    this.#drawCore();
    const seeds = longSeeds[kind.isClusterOfPrograms ? 'programs' : 'protocols'];
    const isShort = calibration !== undefined && this.#below('length', seeds) > 0;
    if (calibration !== undefined && !isShort) this.#drawVolume(calibration);
    const pace = isShort ? this.#drawPace(calibration) : this.#usualPace();
    if (isShort) {
      this.#drawRate(pace, this.#drawDensity(pace), clients);
      this.#drawLength(pace, calibration);
      this.#drawPreserving();
      this.#drawClientTimeout(pace);
    }
    this.#drawDisks(pace);
    this.#drawLinks(pace);
  }

  #drawSystem(): void {
    const { roles, options } = this.#system;
    const isLarge = this.#below('largest cluster', largeSeeds) === largeSeeds - 1;
    for (const [name, role] of Object.entries(roles)) {
      const counts = [role.count, ...countsOf(role)];
      const usual = this.#isContended
        ? Math.min(...counts.filter((candidate) => candidate >= Math.min(3, role.count)))
        : this.#pick(`nodes.${name}`, counts);
      const count = isLarge ? Math.max(...counts) : usual;
      if (count !== role.count) this.#set(`nodes.${name}`, count, { nodes: { [name]: count } });
    }
    this.#drawOptions('options', options, this.#below('options', 5), (values) => ({ options: values }));
  }

  /** Returns the number of clients. */
  #drawWorkload(): number {
    const { workload, atLeast } = this.#scenario;
    // If the scenario requires overlapping operations, draw several clients, because the operations of one client never overlap.
    const fewest = atLeast.overlapping[0] > 0 ? 3 : 1;
    const clients = this.#pick(
      'workload.clients',
      this.#isContended ? [3, 4, 4, 5] : [workload.clients, fewest, 2, 3, 3, 4, 8],
    );
    if (clients !== workload.clients) this.#set('workload.clients', clients, { workload: { clients } });
    const usualKeys = this.#isContended ? 1 : this.#pick('workload.keys', [workload.keys, 1, 1, 2, 2, 3, 12]);
    const keys = this.#drawTooManyKeys() ?? usualKeys;
    if (keys !== workload.keys) this.#set('workload.keys', keys, { workload: { keys } });
    const { options } = this.#workload;
    const quarters = this.#pick('workload', this.#isContended ? [0, 0, 2] : [0, 2, 3]);
    this.#drawOptions('workload', options, quarters, (values) => ({ workload: { options: values } }));
    return this.#isOpen('workload.clients') ? clients : workload.clients;
  }

  /**
   * Sometimes returns more keys than the protocol has room for, so that a cache must evict. Options do not say whether they are capacities,
   * so any small integer option may be one. For a built-in protocol, the value must also be below its default, because the default
   * capacities of those protocols are large.
   */
  #drawTooManyKeys(): number | undefined {
    if (this.#below('overflow', overflowSeeds) < overflowSeeds - 1) return undefined;
    const { options } = this.#with({});
    const isOwn = !this.#profile.isBuiltIn;
    const capacities = Object.entries(this.#system.options).flatMap(([name, option]) => {
      const value = Number(options[name]);
      const isSmall = option.type === 'integer' && value > 0 && value <= capacityMax;
      return isSmall && (isOwn || value < option.default) ? value : [];
    });
    if (capacities.length === 0) return undefined;
    const capacity = this.#pick('capacity', capacities);
    return capacity + this.#pick('excess keys', [1, capacity]);
  }

  /**
   * Draws the workload's option that keeps later writes from hiding a lost one, for example by moving on to a new key after each write.
   * This is only done in short runs, because a long one would leave hundreds of keys to read back.
   */
  #drawPreserving(): void {
    const { preserving } = this.#workload;
    if (preserving === undefined || !this.#isOpen('duration') || !this.#isOpen('workload.keys')) return;
    const path = `workload.${preserving.option}`;
    const value = this.#pick(path, [undefined, ...preserving.values]);
    if (value !== undefined)
      this.#set(path, value, { workload: { options: { [preserving.option]: value } } });
  }

  /**
   * Scales the clients' timeout to the pace of the run. A client that kept waiting for an unreachable server would miss most of a short
   * run.
   */
  #drawClientTimeout({ timeoutUs, operationUs, isSlow }: Pace): void {
    const isFailover = timeoutUs === this.#profile.calibration?.study?.failoverUs;
    if (!this.#profile.kind.isClusterOfPrograms || (isSlow && !isFailover)) return;
    const us = rounded(Math.max(timeoutUs, 4 * operationUs) * this.#pick('workload.timeout', [4, 2, 2]));
    const changes = { workload: { options: { timeout: us / 1000 } } };
    this.#setTemporarily('workload.timeout', formatDuration(us), changes);
  }

  /** @param quarters the share of the options that change */
  #drawOptions(
    section: string,
    table: OptionTable,
    quarters: number,
    changesFor: (values: Scenario['options']) => Changes,
  ): void {
    for (const [name, option] of Object.entries(table)) {
      const path = `${section}.${name}`;
      if (!this.#isOpen(path)) continue;
      const value = this.#pickSometimes(`draw ${path}`, quarters, alternativesOf(option));
      if (value !== undefined) this.#set(path, writeOption(option, value), changesFor({ [name]: value }));
    }
  }

  /**
   * Swarm testing (Groce et al., ISSTA 2012): each seed omits some kinds of faults, because a run in which everything breaks at once
   * hides bugs that a single kind would reveal. A kind of weight 0 is still allowed, so that strategies may aim it at rare moments.
   */
  #drawKinds(): void {
    if (!this.#isDrawn('nemesis.faults')) return;
    const faults = this.#scenario.nemesis!.faults.map((kind) => {
      // Many protocols never read a clock, so wrong clocks are rarer unless the file asks for all kinds to be drawn.
      const isRare = kind.kind === 'clock' && this.#isOpen('nemesis.faults');
      const factor = this.#pick(`weight of ${kind.kind}`, [1, 0, 0, isRare ? 0 : 3]);
      return { ...kind, weight: kind.weight * factor };
    });
    const kinds = faults.filter(({ weight }) => weight > 0).map(({ kind }) => kind);
    if (kinds.length > 0)
      this.#settings.push(createSetting('nemesis.faults', kinds, { nemesis: { faults } }));
  }

  /** With `swarm: true`, the times of the file take the place of the protocol's timeouts as the scale of faults. */
  #scaleFaultTimes(key: 'every' | 'lasts', factors: readonly number[]): void {
    const path = `nemesis.${key}`;
    const factor = this.#isDrawn(path) && !this.#isOpen(path) ? this.#pick(path, factors) : 1;
    if (factor === 1) return;
    const times: Record<string, unknown> & Distribution = { ...this.#scenario.nemesis![key] };
    for (const field in times)
      if (field.endsWith('Us')) times[field] = Math.round(Number(times[field]) * factor);
    this.#settings.push(createSetting(path, writeDistribution(times), { nemesis: { [key]: times } }));
  }

  /**
   * Draws the *core*: the servers that are healed for the recovery phase. The other servers are killed, unless the scenario sets `core`
   * itself, because few protocols guarantee progress while a server is half connected.
   */
  #drawCore(): void {
    const { nemesis, core } = this.#scenario;
    if (nemesis === undefined) return;
    // Programs declare no guarantees. But if they elect a leader, they are presumably meant to keep working while a minority is down.
    const isElected = this.#profile.calibration?.study?.leader === 'elected';
    if (core === 'all' && !(isElected && this.#profile.kind.mayDoWithMajority)) return;
    const mayKill =
      allowsFault(nemesis, 'kill') &&
      nemesis.targets.some((target) => target === 'one' || target === 'minority');
    if (mayKill && this.#below('core', 2) === 1)
      this.#set('core', 'majority', { core: 'majority', killsOutsideCore: true });
    else this.#set('core', 'all', { core: 'all' });
  }

  /**
   * Sometimes makes this a run with thousands of operations. A user's protocol may have hard-coded limits, such as ranges of a thousand
   * ids, that shorter runs never reach.
   */
  #drawVolume({ operationEvents }: Calibration): void {
    const isCheap = operationEvents * volume.operationsMin <= volume.shortRunEvents;
    const isFree = this.#endsByEvents && this.#isOpen('workload.rate') && !this.#workload.isTimed;
    if (!isCheap || !isFree || this.#profile.isBuiltIn) return;
    if (this.#below('volume', volume.seeds) < volume.seeds - 1) return;
    const { rate, durationUs, shortRunEvents } = volume;
    this.#setTemporarily('workload.rate', rate, { workload: { rate } });
    this.#set('duration', `${shortRunEvents} events`, { durationUs, shortRunEvents });
    for (const [name, value] of Object.entries(this.#workload.inBulk ?? {}))
      if (this.#settings.every(({ path }) => path !== `workload.${name}`))
        this.#set(`workload.${name}`, value, { workload: { options: { [name]: value } } });
  }

  #usualPace(): Pace {
    const latencyUs = medianUs(this.#scenario.network.latency);
    return {
      timeoutUs: 200_000,
      callTimeoutUs: 100_000,
      latencyUs,
      operationUs: 10 * latencyUs,
      isSlow: false,
    };
  }

  #drawPace(calibration: Calibration): Pace {
    const usualUs = Math.max(1, medianUs(this.#scenario.network.latency));
    const shortUs = this.#pick('timeout', weightedTimeouts(calibration, this.#scenario));
    const slowUs = this.#drawSlowTimeout(calibration, shortUs);
    const timeoutUs = slowUs ?? shortUs;
    const callTimeoutUs = Math.min(shortUs, calibration.callTimeoutsUs[0] ?? shortUs);
    const latencyUs = this.#isOpen('network.latency') ? this.#drawLatency(shortUs, callTimeoutUs) : usualUs;
    // Estimate how long an operation takes with the new latency, assuming that half of its measured time was spent on the network.
    const operationUs = Math.max(
      operationUsMin,
      latencyUs,
      (calibration.operationUs * (1 + latencyUs / usualUs)) / 2,
    );
    return { timeoutUs, callTimeoutUs, latencyUs, operationUs, isSlow: slowUs !== undefined };
  }

  /** Undefined unless the run is slow. */
  #drawSlowTimeout(calibration: Calibration, shortUs: number): number | undefined {
    const scenario = this.#scenario;
    if (!mayBeSlow(scenario) || !this.#isOpen('workload.rate') || this.#profile.isBuiltIn) return undefined;
    const hidden = hiddenTimeouts(calibration, scenario);
    const failoverUs = hidden.find((us) => us === calibration.study?.failoverUs);
    if (failoverUs !== undefined && this.#below('failover', 2) === 1) return failoverUs;
    const usMax = Math.min(timeoutUsMax, timersPerTimeoutMax * (calibration.timersUs[0] ?? Infinity));
    const [known, common] = [knownTimeouts(calibration), commonTimeoutsUs].map((all) =>
      all.filter((us) => us > 4 * shortUs && (us <= usMax || hidden.includes(us))),
    );
    const lists = [known!, common!].filter(({ length }) => length > 0);
    if (lists.length === 0 || this.#below('slow', slowSeeds) < slowSeeds - 1) return undefined;
    return this.#pick('slow timeout', this.#pick('slow timeouts', lists));
  }

  /** Returns the typical latency. */
  #drawLatency(timeoutUs: number, callTimeoutUs: number): number {
    const meanUs = rounded(callTimeoutUs / this.#pick('network.latency', [100, 30, 30, 16, 16, 8]));
    const latency = this.#pick<Distribution>('network.latency', [
      { dist: 'uniform', minUs: Math.round(meanUs / 2), maxUs: Math.round((3 * meanUs) / 2) },
      { dist: 'exponential', meanUs },
      { dist: 'exponential', meanUs },
      // One message in a hundred is later than a timeout.
      { dist: 'lognormal', medianUs: Math.round(meanUs / 2), p99Us: timeoutUs, maxUs: 4 * timeoutUs },
    ]);
    this.#setTemporarily('network.latency', writeDistribution(latency), { network: { latency } });
    return meanUs;
  }

  /** Returns the typical time between two faults. */
  #drawDensity({ timeoutUs, operationUs, isSlow }: Pace): number {
    const unitUs = this.#isContended && !isSlow ? Math.min(timeoutUs, 4 * operationUs) : timeoutUs;
    const leastUs = this.#isOpen('duration') ? 0 : this.#scenario.durationUs / faultsMax;
    const meanUs = rounded(
      Math.max(leastUs, unitUs * this.#pick('nemesis.every', [2, 1, 1, 0.5, 0.5, 0.25])),
    );
    // Without a bound of its own, a distribution ends at ten seconds.
    const bound = isSlow && { maxUs: slowFaultMax * timeoutUs };
    const every = { dist: 'exponential', meanUs, ...bound } as const;
    this.#set('nemesis.every', writeDistribution(every), { nemesis: { every } });
    const { nemesis } = this.#scenario;
    const gapUs = nemesis === undefined || this.#isOpen('nemesis.every') ? meanUs : medianUs(nemesis.every);
    const lasts = {
      dist: 'exponential',
      meanUs: rounded(gapUs * this.#pick('nemesis.lasts', [1, 0.5, 1, 2])),
      ...bound,
    } as const;
    this.#set('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } });
    return gapUs;
  }

  #drawRate({ operationUs, isSlow }: Pace, gapUs: number, clients: number): void {
    const perUs =
      this.#isContended && !isSlow
        ? (clients * this.#pick('workload.rate', [0.5, 1, 2])) / operationUs
        : this.#pick('workload.rate', [2, 4, 8, 8, 16]) / Math.max(1, gapUs);
    const perUsMax = this.#endsByEvents ? 1 : operationsMax / this.#scenario.durationUs;
    const rate = isSlow ? rateOf(perUs) : Math.max(1, rounded(1_000_000 * Math.min(perUs, perUsMax)));
    this.#setTemporarily('workload.rate', rate, { workload: { rate } });
  }

  /** Counting events instead of time gives all runs a similar cost, whether they are busy or wait for timeouts. */
  #drawLength({ timeoutUs, isSlow }: Pace, { startEvents, operationEvents }: Calibration): void {
    // Starting its programs costs a third of a short run, so fewer and longer ones get more done.
    const factor = this.#profile.kind.isClusterOfPrograms ? 2 : 1;
    const shortRunEvents = rounded(
      startEvents + factor * operationEvents * this.#pick('duration', [32, 32, 64, 64, 128]),
    );
    const { isTimed } = this.#workload;
    const durationUs = Math.max(this.#scenario.durationUs, isTimed && !isSlow ? 0 : 16 * timeoutUs);
    if (isSlow && this.#isOpen('workload.stopAfter'))
      this.#settings.push(stopAfter(this.#scenario, durationUs));
    this.#set('duration', `${shortRunEvents} events`, { durationUs, shortRunEvents });
  }

  /**
   * Draws how long a sync takes, relative to the network latency. A restart only seems instant to other machines if the disk is much faster
   * than the network. Answering before the data is synced only matters if the disk is slower.
   */
  #drawDisks({ callTimeoutUs, latencyUs }: Pace): void {
    const factor = this.#pick('disk.sync', [0, 0, 0, 0.05, 0.05, 0.05, 1, 4]);
    if (factor === 0) return;
    const sync = {
      dist: 'exponential',
      meanUs: rounded(Math.min(factor * latencyUs, callTimeoutUs / 8)),
    } as const;
    this.#setTemporarily('disk.sync', writeDistribution(sync), { disk: { sync } });
  }

  /** Draws constant packet loss, duplication and reordering for all links, but only of the kinds that the nemesis may inject as faults. */
  #drawLinks({ timeoutUs, operationUs }: Pace): void {
    if (this.#below('network.partitions', 3) === 2)
      this.#set('network.partitions', 'send', { network: { partitions: 'send' } });
    const oddsOf = (path: string, variant: string, tenths: readonly number[]): Odds | undefined => {
      const { nemesis, without = [] } = this.#scenario;
      const isAllowed =
        nemesis !== undefined && allowsFault(nemesis, 'packet', variant) && !without.includes('packet');
      const hits = isAllowed ? this.#pick(path, tenths) : 0;
      return hits === 0 ? undefined : [hits, 10];
    };
    const loss = oddsOf('network.loss', 'loss', [0, 0, 0, 0, 0, 0, 1, 2]);
    if (loss) this.#setTemporarily('network.loss', formatOdds(loss), { network: { loss } });
    const duplicate = oddsOf('network.duplicate', 'duplicate', [0, 0, 0, 0, 0, 0, 2, 6]);
    if (duplicate)
      this.#setTemporarily('network.duplicate', formatOdds(duplicate), { network: { duplicate } });
    const odds = oddsOf('network.reorder', 'delay', this.#isContended ? [0, 0, 1, 3, 3] : [0, 0, 0, 0, 1, 3]);
    if (odds === undefined) return;
    const meanUs = rounded(this.#pick('network.reorder', [timeoutUs, 2 * operationUs, 2 * operationUs]));
    const reorder = { odds, by: { dist: 'exponential', meanUs } } as const;
    this.#setTemporarily('network.reorder', writeReorder(reorder), { network: { reorder } });
  }

  /** Whether a short run ends after its number of events. Without a nemesis, it lasts as long as its untimed faults need. */
  get #endsByEvents(): boolean {
    return this.#isOpen('duration') && this.#scenario.nemesis !== undefined;
  }

  #isOpen(path: string): boolean {
    return isOpen(this.#scenario, path);
  }

  /** Whether a setting varies between the values of this module. */
  #isDrawn(path: string): boolean {
    return this.#scenario.varied!.some((setting) => setting.path === path && !setting.alternatives);
  }

  #below(label: string, limit: number): number {
    return this.#choices.below(limit, `draw ${label}`);
  }

  #pick<T>(label: string, values: readonly T[]): T {
    return values[this.#below(label, values.length)]!;
  }

  /**
   * Picks one of the values with a probability of `quarters` in 4, and otherwise returns undefined. A seed draws `quarters` once for a
   * whole group of settings. With independent choices, hardly any seed would combine the three or four changes that some bugs need.
   */
  #pickSometimes<T>(label: string, quarters: number, values: readonly T[]): T | undefined {
    if (values.length === 0) return undefined;
    const random = this.#choices.stream(label);
    return random.below(4) < 4 - quarters ? undefined : random.pick(values);
  }

  /** Does nothing unless the setting is open, and the protocol keeps its guarantees with it. */
  #set(path: string, written: unknown, changes: Changes): void {
    if (this.#isOpen(path) && this.#isSound(changes))
      this.#settings.push(createSetting(path, written, changes));
  }

  #isSound(changes: Changes): boolean {
    if (changes.nodes === undefined && changes.options === undefined) return true;
    return keepsGuarantees(this.#scenario, this.#with(changes), this.#catalogue);
  }

  /** The scenario with the settings so far, and these changes. */
  #with(changes: Changes): Scenario {
    return merged(withSettings(this.#scenario, this.#settings), changes);
  }

  #setTemporarily(path: TemporarySetting, written: unknown, changes: Changes): void {
    this.#set(path, written, { temporary: { [path]: true }, ...changes });
  }
}
