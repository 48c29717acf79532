/** The passes of the shrinker, and the order in which they run. */
import { scriptOf, withScript } from '../../run/plan.ts';
import { idle, type ScriptedOperation } from '../../scenario/scenario.ts';
import { groupsBeginning, groupsOf, only, withPartners } from './groups.ts';
import { minimal } from './minimal.ts';
import { outlinesOf } from './outlines.ts';
import { pinnedDelays } from './rare-delays.ts';
import {
  beginsLater,
  endsEarlier,
  fewerClients,
  fewerProbes,
  fewerServers,
  milderFaults,
  milderReadBack,
  type Reduction,
  rounderTimes,
  sequential,
  simplerEnvironment,
} from './reductions.ts';
import type { FailureTraits, Pass, Shrinker } from './shrinker.ts';
import { withSinglePackets } from './single-packets.ts';
import { withShorterGaps } from './stalls.ts';
import { witnessScripts } from './witnesses.ts';

/** More seeds are tried if only the operations in evidence are left, since such a run is short. */
const witnessSeeds = 30;
/** How many seeds are tried with the outlines of a failure, and the most work that this may take. */
const outlineSeeds = 30;
const outlineEventsMax = 500_000;
/** With more lost and late packets than this, the budget would not suffice to tell which of them matter. */
const mishapsMax = 400;

/** A script of this length is not worth another fault. */
const fewOperations = 8;
/** The operations that a rare delay needs are first sought from this long before it. */
const recentUs = 500_000;

/** How long the times in which nothing is done may stay, in the order in which that is tried. */
const gapsUs = [500_000, 2_000_000, 8_000_000];

const mayLighten = ({ needsLoad }: FailureTraits): boolean => !needsLoad;
/** A costly failure is small from the start, and only gets the passes that need few runs. */
const mayPolish = ({ needsLoad, isCostly }: FailureTraits): boolean => !needsLoad && !isCostly;
const mayRemoveOperations = ({ needsLoad, hasScript }: FailureTraits): boolean => hasScript && !needsLoad;

/** A pass that applies a reduction until none of its candidates fails. */
const reducing = (name: string, reduction: Reduction, applies: Pass['applies'] = () => true): Pass => ({
  name,
  applies,
  async run(shrinker) {
    const hasGained = async () => {
      for (const candidate of reduction(shrinker.best, shrinker.context)) {
        if (shrinker.isOver) return false;
        if (await shrinker.try(candidate)) return true;
      }
      return false;
    };
    while (await hasGained());
  },
});

const tryScript = (
  shrinker: Shrinker,
  script: readonly ScriptedOperation[],
  otherSeeds = shrinker.otherSeeds,
) => shrinker.try(withScript(shrinker.best, script), { otherSeeds });

const removeFaults = (shrinker: Shrinker, otherSeeds = shrinker.otherSeeds) =>
  minimal(shrinker.best.faults, (faults) => shrinker.try({ ...shrinker.best, faults }, { otherSeeds }));

const earlierEnd = reducing('earlier end', endsEarlier, mayPolish);
const laterStart = reducing('later start', beginsLater, mayPolish);
/** A stall shows long after its causes, so the time of the violation does not tell what can be cut. */
const shorterGaps = reducing(
  'shorter gaps',
  (plan) => gapsUs.map((gapUs) => withShorterGaps(plan, gapUs)),
  (traits) => traits.isLiveness && traits.hasShortRuns && traits.mayRetime && mayPolish(traits),
);
const servers = reducing('servers', fewerServers, mayLighten);
const environment = reducing('environment', simplerEnvironment, mayPolish);
const faults: Pass = { name: 'faults', run: (shrinker) => removeFaults(shrinker) };

/** These few runs ignore the budget, so a restart of all servers that remains is really needed. */
const finalReads: Pass = {
  name: 'final reads',
  async run(shrinker) {
    if (shrinker.traits.isClusterOfPrograms && shrinker.best.core !== 'all')
      await shrinker.tryOnce({ ...shrinker.best, core: 'all' });
    for (const scenario of fewerProbes(shrinker.best)) if (await shrinker.tryOnce(scenario)) break;
    for (const scenario of milderReadBack(shrinker.best)) if (await shrinker.tryOnce(scenario)) return;
  },
};

/** Keeps only the operations that the violation points to. */
const witnesses: Pass = {
  name: 'witnesses',
  applies: mayRemoveOperations,
  async run(shrinker) {
    const { isCostly, isClusterOfPrograms, isLiveness } = shrinker.traits;
    const otherSeeds = shrinker.otherSeeds > 0 && !isCostly && !isClusterOfPrograms ? witnessSeeds : 0;
    const script = scriptOf(shrinker.best);
    for (const wanted of witnessScripts(script, shrinker.violation))
      if (await tryScript(shrinker, withPartners(script, wanted, !isLiveness), otherSeeds)) return;
  },
};

/** Tries the outlines of the failure with several seeds, since a program makes other random choices in a shorter run. */
const outlines: Pass = {
  name: 'outlines',
  applies: (traits) => mayRemoveOperations(traits) && !traits.isLiveness,
  async run(shrinker) {
    const { best, violation, context, leeway, spending } = shrinker;
    const plans = outlinesOf(best, violation, context.violatedUs, leeway);
    spending.noteProgress();
    for (let seed = 1; seed <= outlineSeeds; seed += 1)
      for (const plan of plans)
        if (spending.eventsSinceGain > outlineEventsMax || (await shrinker.tryWith(plan, [String(seed)])))
          return;
  },
};

/** Removes all entries at which a client only wakes up. They rarely matter. */
const idleTurns: Pass = {
  name: 'idle turns',
  applies: mayRemoveOperations,
  run: (shrinker) =>
    tryScript(
      shrinker,
      scriptOf(shrinker.best).filter(({ f }) => f !== idle),
      0,
    ),
};

/** Removes everything that a client does. */
const wholeClients: Pass = {
  name: 'whole clients',
  applies: mayRemoveOperations,
  run(shrinker) {
    const script = scriptOf(shrinker.best);
    const clients = [...new Set(script.map(({ client }) => client))];
    return minimal(clients, (kept) =>
      tryScript(
        shrinker,
        script.filter(({ client }) => kept.includes(client)),
      ),
    );
  },
};

const operations: Pass = {
  name: 'operations',
  applies: mayRemoveOperations,
  run(shrinker) {
    const script = scriptOf(shrinker.best);
    return minimal(groupsOf(script), (kept) => tryScript(shrinker, only(script, kept.flat())));
  },
};

/** Cuts off the ends of groups. A client may crash at any time, so a correct system stays safe, but it need not make progress. */
const groupEnds: Pass = {
  name: 'ends of groups',
  applies: (traits) => mayRemoveOperations(traits) && !traits.isLiveness,
  async run(shrinker) {
    for (const group of groupsOf(scriptOf(shrinker.best)).reverse()) {
      const script = scriptOf(shrinker.best);
      for (let length = 1; length < group.length && !shrinker.isOver; length += 1) {
        const cut = new Set(group.slice(length));
        if (
          await tryScript(
            shrinker,
            script.filter((operation) => !cut.has(operation)),
          )
        )
          break;
      }
    }
  },
};

/** Replaces what the links do at random by faults for the few packets that the failure needs. */
const singlePackets: Pass = {
  name: 'single packets',
  applies: ({ hasShortRuns, needsLoad }) => hasShortRuns && !needsLoad,
  async run(shrinker) {
    const { loss, reorder } = shrinker.best.network;
    if (loss[0] + reorder.odds[0] === 0 || shrinker.isOver) return;
    const { record } = await shrinker.recorded();
    if (record?.mishaps === undefined || record.mishaps.length > mishapsMax) return;
    if (await shrinker.try(withSinglePackets(shrinker.best, record), { otherSeeds: 0 }))
      await removeFaults(shrinker, 0);
  },
};

/** Pins down a rare delay, if most operations can be removed then. */
const rareDelays: Pass = {
  name: 'rare delays',
  applies: (traits) =>
    mayRemoveOperations(traits) && mayPolish(traits) && traits.hasShortRuns && !traits.isClusterOfPrograms,
  async run(shrinker) {
    const { best, violation, traits } = shrinker;
    const script = scriptOf(best);
    if (script.length <= fewOperations || shrinker.isOver) return;
    const { record } = await shrinker.recorded();
    const inEvidence = witnessScripts(script, violation)
      .slice(0, 1)
      .map((wanted) => withPartners(script, wanted, !traits.isLiveness));
    for (const { plan, atUs } of record ? pinnedDelays(best, record, violation, !traits.isLiveness) : []) {
      const recent = groupsBeginning(script, (dueUs) => dueUs >= atUs - recentUs);
      for (const fewer of [...inEvidence, recent])
        if (2 * fewer.length <= script.length && (await shrinker.trade(withScript(plan, fewer)))) return;
    }
  },
};

/** The budget of a cluster of programs may end just as a violation has moved forward. This run ignores it. */
export const cutOff: Pass = {
  name: 'cut-off',
  applies: ({ isClusterOfPrograms, isLiveness, needsLoad }) =>
    isClusterOfPrograms && !isLiveness && !needsLoad,
  async run(shrinker) {
    const [shorter] = endsEarlier(shrinker.best, shrinker.context);
    if (shorter !== undefined && shrinker.context.violatedUs <= shorter.durationUs)
      await shrinker.tryOnce(shorter);
  },
};

/** Runs of programs are so slow that the guesses which remove much at once must come first. */
const firstForPrograms = (pass: Pass): Pass => ({
  ...pass,
  applies: (traits) => traits.isClusterOfPrograms && mayPolish(traits) && pass.applies!(traits),
});

/** The passes that remove entries of the plan. Removing faults comes first, because it makes the run shorter. */
export const removals: readonly Pass[] = [
  finalReads,
  earlierEnd,
  firstForPrograms(witnesses),
  firstForPrograms(laterStart),
  faults,
  earlierEnd,
  firstForPrograms(outlines),
  idleTurns,
  witnesses,
  wholeClients,
  operations,
  groupEnds,
  shorterGaps,
];

/** One round of what makes a failure smaller, with the largest steps first. */
export const round: readonly Pass[] = [
  earlierEnd,
  laterStart,
  servers,
  environment,
  rareDelays,
  ...removals,
  singlePackets,
  reducing('clients', fewerClients, mayLighten),
  reducing('overlaps', sequential, mayPolish),
  environment,
];

/** What makes a failure easier to read without making it smaller. That is only worth its runs once nothing else can be gained. */
export const polish: readonly Pass[] = [
  reducing('milder faults', milderFaults),
  reducing('rounder times', rounderTimes, mayPolish),
];

/** The passes that run in the end, even if the budget is spent. */
export const lastPasses: readonly Pass[] = [finalReads, cutOff];
