/**
 * Draws the *incident* of a seed: lasting trouble for one machine, instead of short faults here and there. Programs survive a few seconds of most things, because
 * their libraries retry. They break when those give up, or when trouble comes back while they are still recovering.
 */
import type { Choices, RandomStream } from '../../kernel/choices.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { hasDefaultKinds } from '../../scenario/faults/nemesis.ts';
import { hostsOf } from '../../scenario/hosts.ts';
import { systemOf } from '../../scenario/machines/system.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { killUsMax } from '../../world/faults/kill.ts';
import { allowsFault, anyServer } from '../../world/faults/permissions.ts';
import { outlastFactor } from '../../world/machines/timeouts.ts';
import type { Distribution, Incident, NemesisKind, NemesisSpec, Storage } from '../../world/spec.ts';
import type { Outcome } from '../outcome.ts';
import type { Calibration } from '../profile/calibration.ts';
import { type ChosenSetting, createSetting } from './chosen.ts';
import { rateOf } from './slow.ts';

/** The key of a seed's incident in `Outcome.drawn`. */
export const incidentPath = 'nemesis.incident';

/** Is equal for runs with the same kind of incident on the same machine; undefined for those without one. */
export const incidentOf = ({ drawn }: Pick<Outcome, 'drawn'>): string | undefined => drawn?.[incidentPath];

type Timers = Pick<Calibration, 'timersUs' | 'longestTimerUs'>;

interface Occasion extends Timers {
  readonly random: RandomStream;
  readonly targets: readonly string[];
  /**
   * What the incident's kills do to the disk: `keep` if the nemesis allows it. The other values simulate a power failure, after which
   * clients would only wait on dead connections, and notice nothing else.
   */
  readonly storage: Storage;
  /** The time until the safety phase would end. */
  readonly leftUs: number;
  readonly nemesis: NemesisSpec;
}

interface IncidentKind {
  readonly name: string;
  /** Whether a nemesis has the faults that it needs. */
  isAllowed(nemesis: NemesisSpec): boolean;
  /** Whether it is mostly aimed at programs. Default: at their databases, whose trouble they must cope with. */
  readonly isForPrograms?: boolean;
  /** A kind of fault that it needs, and that a default nemesis lacks. The seed's nemesis gets it. */
  readonly adds?: NemesisKind;
  draw(occasion: Occasion): Omit<Incident, 'atUs'>;
}

const about = (meanUs: number): Distribution => ({ dist: 'exponential', meanUs });

const mayKill = (nemesis: NemesisSpec): boolean => allowsFault(nemesis, 'kill');
const mayIsolate = (nemesis: NemesisSpec): boolean => allowsFault(nemesis, 'partition', 'isolate');

const outage: IncidentKind = {
  name: 'a long outage',
  isAllowed: (nemesis) => mayKill(nemesis) || mayIsolate(nemesis),
  draw: ({ random, targets, storage, nemesis }) => ({
    faults: [
      {
        afterUs: 0,
        // This is longer than common clients keep retrying. A client that doubles its pauses without limit still comes back within the time
        // limit of `progress`.
        forUs: random.pick([30_000_000, 45_000_000]),
        fault:
          (random.chance([1, 4]) && mayIsolate(nemesis)) || !mayKill(nemesis)
            ? { kind: 'partition', shape: 'isolate', targets }
            : { kind: 'kill', targets, storage },
      },
    ],
  }),
};

/** A lease is often only a comparison with the clock, and is rarely longer than half a minute. */
const pauseUsMin = 40_000_000;
/** The other machines work all through a pause, which makes a longer one too costly at the usual pace. */
const timerUsMax = 300_000_000;

/** A program that is paused goes on as if nothing had happened, although its leases and sessions have run out. */
const longPause: IncidentKind = {
  name: 'a long pause',
  isAllowed: (nemesis) => allowsFault(nemesis, 'pause'),
  isForPrograms: true,
  draw({ targets, timersUs }) {
    const outlasting = (factor: number, usMax: number) =>
      Math.ceil(factor * (timersUs.findLast((us) => us <= usMax) ?? 0));
    // A lease is often renewed twice in its life. Code may take a far longer gap for a sleep of its computer, and forgive that.
    const firstUs = outlasting(2.5, pauseUsMin / 4);
    const fault = { kind: 'pause', targets } as const;
    const second = {
      afterUs: 2 * firstUs,
      forUs: Math.max(pauseUsMin, outlasting(outlastFactor, timerUsMax)),
      fault,
    };
    return { faults: firstUs > 0 ? [{ afterUs: 0, forUs: firstUs, fault }, second] : [second] };
  },
};

/** The clients perform about so many operations in such a run, which ends after so many events even if the pause is not over. */
const slowRun = { operations: 200, shortRunEvents: 40_000 };

/** For a system with a timer that `longPause` does not outlast. */
const longestPause: IncidentKind = {
  ...longPause,
  name: 'a very long pause',
  draw({ targets, longestTimerUs }) {
    const forUs = Math.ceil(outlastFactor * longestTimerUs);
    // The slow clients perform a few operations first.
    return {
      faults: [
        { afterUs: Math.ceil((3 * forUs) / slowRun.operations), forUs, fault: { kind: 'pause', targets } },
      ],
    };
  },
};

/** Nothing tells the clients that their connections are gone, and no later fault happens to reset them. */
const powerFailure: IncidentKind = {
  name: 'a power failure',
  isAllowed: (nemesis) => mayKill(nemesis) && (nemesis.storage?.includes('lose-unsynced') ?? true),
  draw({ random, targets }) {
    const fault = { kind: 'kill', targets, storage: 'lose-unsynced' } as const;
    // A client may have to be idle or waiting at that moment, so there are several, with time to connect again in between.
    const startsUs = [0, 10_000_000, 20_000_000];
    return { faults: startsUs.map((afterUs) => ({ afterUs, forUs: 1 + random.below(1_000_000), fault })) };
  },
};

const crashes = 16;

/** Kills a machine again and again, mostly during one of its first sends or writes: while it starts, or while clients reconnect. */
const crashLoop: IncidentKind = {
  name: 'a crash loop',
  isAllowed: mayKill,
  draw({ random, targets, storage }) {
    let nextUs = 0;
    const faults = Array.from({ length: crashes }, () => {
      const [afterUs, forUs] = [nextUs, killUsMax + 1 + random.below(50_000)];
      nextUs += forUs + 1 + random.below(random.pick([1_000, 1_000, 1_000, 1_000_000]));
      return {
        afterUs,
        forUs,
        fault: { kind: 'kill', targets, storage, afterEffects: [1 + random.below(6)] } as const,
      };
    });
    return { faults };
  },
};

const badLink: IncidentKind = {
  name: 'a bad link',
  isAllowed: (nemesis) =>
    ['loss', 'delay', 'reset'].every((variant) => allowsFault(nemesis, 'packet', variant)),
  draw({ random, targets, leftUs }) {
    const fault = {
      kind: 'packet',
      targets,
      loss: [random.pick([0, 1, 2]), 10],
      duplicate: [0, 1],
      delay: about(random.pick([5_000, 100_000])),
      reset: [1, random.pick([50, 10])],
    } as const;
    return { faults: [{ afterUs: 0, forUs: leftUs, fault }] };
  },
};

/** The usual faults go on: a slow disk makes them likelier to interrupt a write. */
const slowDisk: IncidentKind = {
  name: 'a slow disk',
  // The default nemesis has no faults of disks, but no program can count on a fast one.
  isAllowed: (nemesis) =>
    allowsFault(nemesis, 'disk') ? allowsFault(nemesis, 'disk', 'slow') : hasDefaultKinds(nemesis),
  adds: { kind: 'disk', weight: 0, variants: ['slow'] },
  draw({ random, targets, leftUs }) {
    const delay = about(random.pick([100_000, 1_000_000]));
    const fault = { kind: 'disk', shape: 'slow', targets, delay, factor: 1 } as const;
    return { faults: [{ afterUs: 0, forUs: leftUs, fault }], hasRandomFaults: true };
  },
};

/**
 * A numbered seed gets the kind at its number, modulo the length of this list. Seeds also cycle through the search strategies, of which
 * only the first and the third allow incidents. The list is ordered so that the first 21 seeds cover every kind with any cycle of four to
 * nine strategies. A system with very long timers gets `longestPause` in the place of their bad links.
 */
const kinds = [
  ...[crashLoop, outage, slowDisk, badLink, badLink, outage, crashLoop, outage],
  ...[slowDisk, crashLoop, crashLoop, powerFailure, longPause, longPause, outage, powerFailure],
  ...[outage, longPause, badLink, slowDisk, slowDisk, powerFailure, badLink],
];

/**
 * Draws the incident of a seed, as a setting. If the nemesis lacks the faults for this seed's kind, a long pause takes its place. Returns
 * none if it lacks pauses too, or may not aim at any single server.
 */
export function drawIncident(
  scenario: Scenario,
  seed: string,
  choices: Choices,
  catalogue: Catalogue,
  timers: Timers = { timersUs: [], longestTimerUs: 0 },
): ChosenSetting[] {
  const { durationUs } = scenario;
  const nemesis = scenario.nemesis!;
  const { incidents, storage: allowed = ['keep'] } = nemesis;
  const { all, databases } = targetsOf(scenario, catalogue);
  if (all.length === 0) return [];
  const random = choices.stream('draw incident');
  const listed = kinds[Number(seed) % kinds.length] ?? random.pick(kinds);
  // Ordinary seeds have bad links too, so this kind can spare every other round of the list.
  const isSpare = listed === badLink && Math.floor(Number(seed) / kinds.length) % 2 === 0;
  const needsLongest =
    isSpare &&
    incidents === 'any length' &&
    timers.longestTimerUs > timerUsMax &&
    (nemesis.outageUsMax ?? Infinity) > timerUsMax;
  const kind = [...(needsLongest ? [longestPause] : []), listed, longPause].find((each) =>
    each.isAllowed(nemesis),
  );
  if (kind === undefined) return [];
  const favoured = kind.isForPrograms ? all.filter((id) => !databases.includes(id)) : databases;
  const target = random.pick(favoured.length > 0 && random.chance([3, 4]) ? favoured : all);
  // The system has begun to work by then, and most of the phase is left.
  const atUs = Math.round((durationUs * (100 + random.below(300))) / 1000);
  const storage = allowed.includes('keep') ? 'keep' : allowed[0]!;
  const incident = {
    atUs,
    ...kind.draw({ random, targets: [target], storage, leftUs: durationUs - atUs, nemesis, ...timers }),
  };
  const endUs = Math.max(durationUs, ...incident.faults.map(({ afterUs, forUs }) => atUs + afterUs + forUs));
  const { adds } = kind;
  const added = adds && !allowsFault(nemesis, adds.kind) && { faults: [...nemesis.faults, adds] };
  const changes = {
    nemesis: { incident, ...added },
    ...(incidents === 'any length' && { durationUs: endUs }),
    ...(kind === longestPause && slowedDown(scenario, endUs)),
  };
  return [createSetting(incidentPath, `${kind.name} of ${target}`, changes)];
}

const slowedDown = ({ workload }: Scenario, durationUs: number): ChosenSetting['changes'] => ({
  shortRunEvents: slowRun.shortRunEvents,
  workload: { rate: Math.min(workload.rate, rateOf(slowRun.operations / durationUs)) },
  temporary: { 'workload.rate': true },
});

/** The servers that the nemesis may target, and the databases among them. */
function targetsOf(scenario: Scenario, catalogue: Catalogue) {
  const { nemesis, machines } = scenario;
  const mayTarget = (id: string) =>
    nemesis!.targets.some((targets) =>
      typeof targets === 'string' ? anyServer.includes(targets) : targets.includes(id),
    );
  const all = hostsOf(systemOf(scenario, catalogue), scenario)
    .servers.filter(({ id, role }) => role.isExemptFromFaults !== true && mayTarget(id))
    .map(({ id }) => id);
  return { all, databases: all.filter((id) => machines[id]?.kind === 'service') };
}
