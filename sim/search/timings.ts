/**
 * Runs a regression test with other timings. Any change to a program moves its events, so the one timing with which a bug was found says
 * little about whether it still exists. Each seed `N+timing` has the same operations and faults, at other times or in another interleaving.
 */
import { Choices, type RandomStream } from '../kernel/choices.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Seed, Strategy } from '../run/strategy.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { Scenario, ScriptedOperation } from '../scenario/index.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import { isComparedSerially } from '../scenario/serial.ts';

export const timing: Strategy = {
  name: 'timing',
  about: 'The operations and faults of a script happen with different timings.',
  appliesTo: () => false,
  install: ({ nemesis }) => nemesis?.start(),
};

/** How many random timings are tried: besides all interleavings, and for other programs. */
const randomTimings = { withInterleavings: 12, ofPrograms: 40 };
/** An operation cannot be held between its uses of memory. Instead, the seeds after `first` give each a growing head start. */
const headStarts = { first: 1000, stepUs: 3_000, stepsMax: 200, besidesHolds: 8 };
const accessesTriedMax = 200;
/** Protocols get as many timings as fit into so many events, within bounds. */
const ofProtocols = { events: 1_000_000, min: 20, max: 2_000 };

/** Whether a scenario is a shrunk failure. One that still has random faults has other seeds instead of other timings. */
export const hasTimings = ({ regression, nemesis, workload, faults }: Scenario): boolean =>
  regression !== undefined && nemesis === undefined && (workload.script !== undefined || faults.length > 0);

const isInterleaved = ({ workload, faults }: Scenario): boolean =>
  isComparedSerially(workload) && workload.script !== undefined && faults.length === 0;

/**
 * The seeds that must pass before the bug of a regression test counts as fixed.
 * @param outcomes its runs so far, at least one. They show how long its operations now are, so further runs may add to the list.
 */
export function timingSeeds(scenario: Scenario, outcomes: readonly Outcome[]): string[] {
  const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
  const seedsOf = (numbers: readonly number[]) => numbers.map((number) => `${number}+${timing.name}`);
  if (!isInterleaved(scenario)) {
    const { min, max } = ofProtocols;
    const fitting = Math.min(max, Math.max(min, Math.floor(ofProtocols.events / outcomes[0]!.events)));
    return seedsOf(upTo(runsProcesses(scenario.machines) ? randomTimings.ofPrograms : fitting));
  }
  const accessesMax = Math.max(...outcomes.map(({ raceCoverage }) => raceCoverage?.accessesMax ?? 0));
  const hasCrash = scenario.workload.script!.some(isCutOff);
  // An operation that is cut off does not show whether more accesses would have followed.
  const accesses = Math.min(accessesTriedMax, accessesMax + Number(hasCrash));
  const systematic = upTo(accesses).flatMap((after) =>
    hasCrash ? [3 * after - 2] : [3 * after - 2, 3 * after - 1],
  );
  const random = upTo(hasCrash ? 0 : randomTimings.withInterleavings).map((number) => 3 * number);
  const { first, stepUs, stepsMax, besidesHolds } = headStarts;
  const longestUs = hasCrash ? 0 : (outcomes[0]!.raceCoverage?.longestUs ?? 0);
  const steps = Math.min(stepsMax, Math.ceil(longestUs / stepUs));
  const stride = accesses === 0 ? 1 : Math.ceil(steps / besidesHolds);
  const ahead = upTo(steps).flatMap((step) =>
    step % stride === 0 ? [first + 2 * step - 1, first + 2 * step] : [],
  );
  return seedsOf([...systematic, ...random, ...ahead].sort((left, right) => left - right));
}

/** The scenario and the random choices that a seed `N+timing` stands for. */
export function retimed(scenario: Scenario, seed: Seed, { checks }: Catalogue): [Scenario, Seed] {
  const number = Number(seed.base) || 1;
  const random = new Choices(seed.text).stream('timing');
  if (isInterleaved(scenario)) return [interleaved(scenario, number, random), seed];
  // A check of rates says nothing about faults of other lengths.
  if (checks.get(scenario.regression ?? '')?.needsLoad) return [scenario, seed];
  // With the pinned seed, the same server is likely to lead, so that the faults strike the right one.
  const base = (number % 2 === 0 && /^\d+/.exec(scenario.seeds[0] ?? '')?.[0]) || seed.base;
  return [shifted(scenario, random), { ...seed, base }];
}

const isCutOff = ({ interrupt }: ScriptedOperation): boolean =>
  interrupt !== undefined && interrupt.by !== 'others';

/** Operations of a script that begin within this time of each other were meant to overlap. */
const togetherUs = 80_000;
const spreadsUs = [0, 1_000, 5_000, 20_000, 50_000, 120_000];

/** Splits a script into the operations that are meant to overlap. */
function roundsOf(script: readonly ScriptedOperation[]): ScriptedOperation[][] {
  const isMarked = script.some(({ interrupt }) => interrupt !== undefined);
  const rounds: ScriptedOperation[][] = [];
  for (const operation of script.toSorted((left, right) => left.atUs - right.atUs)) {
    const last = rounds.at(-1)?.at(-1);
    const isClose =
      last !== undefined && last.client !== operation.client && operation.atUs - last.atUs < togetherUs;
    const takesTurns =
      isClose && (!isMarked || (last.interrupt !== undefined && operation.interrupt !== undefined));
    const overtakes = last?.interrupt?.by === 'others' && last.interrupt.after !== undefined;
    if (last !== undefined && (operation.overlaps || takesTurns || overtakes)) rounds.at(-1)!.push(operation);
    else rounds.push([operation]);
  }
  return rounds;
}

/** Seeds come in threes. In the k-th, the first and then the second operation is held after its k-th access, and then they take turns. */
function interleaved(scenario: Scenario, number: number, random: RandomStream): Scenario {
  const [after, leader] = [Math.ceil(number / 3), (number - 1) % 3];
  const script = roundsOf(scenario.workload.script!).flatMap((operations, round): ScriptedOperation[] => {
    const { atUs } = operations[0]!;
    if (operations.length === 1 || operations.some(isCutOff))
      return operations.map((operation) => ({
        ...withOtherPatience(operation, random),
        round,
        ...(isCutOff(operation) && { interrupt: { by: operation.interrupt!.by, after } }),
      }));
    const plain = operations.map(({ interrupt: _, ...operation }) => ({
      ...operation,
      round,
      overlaps: true,
    }));
    if (number > headStarts.first) {
      const lateUs = atUs + headStarts.stepUs * Math.ceil((number - headStarts.first) / 2);
      return [
        { ...plain[number % 2]!, atUs },
        ...plain.toSpliced(number % 2, 1).map((operation) => ({ ...operation, atUs: lateUs })),
      ];
    }
    if (leader < 2)
      return [
        { ...plain[leader]!, atUs, interrupt: { by: 'others', after } },
        ...plain.toSpliced(leader, 1).map((operation) => ({ ...operation, atUs: atUs + 1 })),
      ];
    const spreadUs = spreadsUs[(after - 1) % spreadsUs.length]!;
    return plain
      .map(
        (operation): ScriptedOperation => ({
          ...operation,
          atUs: atUs + random.below(spreadUs + 1),
          interrupt: { by: 'others' },
        }),
      )
      .sort((left, right) => left.atUs - right.atUs);
  });
  return {
    ...scenario,

    workload: { ...scenario.workload, script },
  };
}

/** If a client gives up its first attempt, when it does so is part of the timing. */
function withOtherPatience(operation: ScriptedOperation, random: RandomStream): ScriptedOperation {
  const { value } = operation;
  if (typeof value !== 'object' || value === null || !('hangUpMs' in value)) return operation;
  return { ...operation, value: { ...value, hangUpMs: 1 + random.below(2 << random.below(8)) } };
}

/** Stretches or shortens the gaps between all beginnings and ends, so that they keep their order, and then moves a few of them. */
function shifted(scenario: Scenario, random: RandomStream): Scenario {
  const { faults, workload, durationUs } = scenario;
  const { script = [] } = workload;
  const moments = [...faults, ...script].flatMap(({ atUs }) => atUs ?? []);
  const ends = faults.flatMap(({ atUs = 0, forUs = durationUs }) =>
    atUs + forUs < durationUs ? atUs + forUs : [],
  );
  const scaleUs = 1000 << random.below(10);
  const percent = random.pick([100, 100, 100, 70, 125, 150, 200, 300]);
  const oneIn = random.pick([1, 2, 4]);
  const moved = new Map<number, number>();
  let [fromUs, toUs] = [0, 0];
  for (const atUs of [...new Set([...moments, ...ends])].sort((left, right) => left - right)) {
    const noiseUs = fromUs === 0 || random.below(oneIn) === 0 ? random.below(3 * scaleUs) - scaleUs : 0;
    toUs += Math.max(1, Math.round(((atUs - fromUs) * percent) / 100) + noiseUs);
    moved.set(atUs, toUs);
    fromUs = atUs;
  }
  const strayUs = () => (random.below(4 * oneIn) === 0 ? random.below(scaleUs) : 0);
  const tailUs = Math.round(((durationUs - fromUs) * Math.max(100, percent)) / 100) + 2 * scaleUs;
  return {
    ...scenario,
    durationUs: toUs + Math.max(1, tailUs) + (scenario.recoveryUs === 0 ? 500_000 : 0),
    faults: faults.map((line) => {
      const { atUs, forUs } = line;
      if (atUs === undefined) return line;
      const startUs = moved.get(atUs)!;
      const lengthUs =
        forUs && (moved.get(atUs + forUs) ?? Math.max(startUs + forUs, toUs + tailUs)) - startUs;
      // Its end stays, so that faults which followed each other never overlap. A clock must not drift further than it did.
      const lateUs = lengthUs ? strayUs() % lengthUs : 0;
      const mostUs = line.fault.kind === 'clock' ? forUs! : Number.POSITIVE_INFINITY;
      return {
        ...line,
        atUs: startUs + lateUs,
        ...(lengthUs && { forUs: Math.min(mostUs, lengthUs - lateUs) }),
      };
    }),
    workload: {
      ...workload,
      ...(workload.script && {
        script: script.map((operation) => ({ ...operation, atUs: moved.get(operation.atUs)! })),
      }),
    },
  };
}
