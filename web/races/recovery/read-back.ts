/** Judges a write to a quorum store by what can be read back, since it need not change every replica. */

import { noSuccess, success } from '../../end-states.ts';
import type { Bench } from '../lab/bench.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import { type Call, hasSucceeded, isUnserved, routeTextOf } from '../observation.ts';
import { effectKeyOf, without } from './effects.ts';
import type { WorkEnding } from './findings.ts';
import type { Lens, WorkState } from './lens.ts';
import { mayDisagree, measureRedundancy, type Redundancy } from './quorums.ts';
import { effectsKeyOf } from './verdicts.ts';
import { lullUs, type RecoveryExperiment, type WorkSoFar } from './work.ts';

type AcceptedFindings = Readonly<{
  plain: RecoveryExperiment;
  usual: WorkSoFar;
  lens: Lens;
  redundancy: Redundancy;
}>;

/** Those reads of some work that show it in a run without a fault. */
const readsIn = ({ readBack = [] }: WorkSoFar, { usual, lens }: AcceptedFindings) =>
  readBack.filter((read) => lens.readBackIn(usual).some(({ place }) => place === routeTextOf(read)));

const showsAll = (work: WorkSoFar, { usual, lens }: AcceptedFindings): boolean =>
  effectsKeyOf(lens.readBackIn(work)) === effectsKeyOf(lens.readBackIn(usual));

const copiesIn = ({ effects }: WorkState) =>
  effects.map(({ place, fields }) => ({ place, after: fields.map(({ value }) => value) }));

/** Performs the control runs of a quorum store. Their violations are dropped, since the scenario may not allow crashes. */
export const redundancyOf = (reference: AcceptedFindings, lab: Lab): Promise<Redundancy> =>
  measureRedundancy(reference.usual.changes, readsIn(reference.usual, reference), async (targets, from) => {
    const { round, probes } = reference.plain;
    let readBack: Call[] = [];
    const play = (bench: Bench) =>
      bench.record({ probes: [] }, undefined, async () => {
        const early = from === 'reads' ? await bench.send(round[0]!) : undefined;
        await bench.sleep(lullUs);
        bench.run.faults.start({ kind: 'kill', targets, storage: 'keep' }, { label: 'control' });
        await bench.sleep(lullUs);
        const write = early ?? (await bench.send(round[0]!));
        if (early) readBack = await bench.probe(probes);
        bench.run.faults.endAll();
        return [write];
      });
    const known = lab.concerns.length;
    const seen = await unlessAbandoned(lab.observeWith(play, reference.plain, undefined, 'cold'));
    lab.concerns.splice(known);
    lab.noteLastingEffects();
    const work = { ...reference.usual, readBack };
    const isUnreadable = readsIn(work, reference).every((read) => read.servedBy && isUnserved(read));
    return (
      seen && {
        isAcknowledged: hasSucceeded(seen.calls[0]!),
        isShown: showsAll(work, reference),
        isUnreadable,
      }
    );
  });

/**
 * Overrules an ending that was judged by the stores alone, or returns undefined. An acknowledged write that no read shows is lost. A write
 * that only differs in which replicas have it is complete if the reads show all of it, or if it has failed and they show none of it.
 */
export function readBack(
  ending: WorkEnding,
  work: WorkSoFar,
  reference: AcceptedFindings,
): WorkEnding | undefined {
  const [{ state, usual, verdict }, { lens, redundancy }] = [ending, reference];
  const [expected, shown] = [lens.readBackIn(reference.usual), lens.readBackIn(work)];
  if (expected.length === 0) return undefined;
  if (shown.length === 0 && state.told[0] === success) {
    if (verdict === 'lost' || verdict === 'repeated') return ending;
    const effects = [...usual.effects, ...expected];
    return { ...ending, usual: { ...usual, effects }, verdict: 'lost', telling: expected };
  }
  const isAcknowledged = state.told.some((answer) => answer !== noSuccess);
  const reads = readsIn(reference.usual, reference);
  const write = { usual: [copiesIn(usual)], actual: copiesIn(state), reads, isAcknowledged, redundancy };
  const extra = without(state.effects, usual.effects, effectKeyOf);
  const differing = [...without(usual.effects, state.effects, effectKeyOf), ...extra];
  const onlyLags =
    differing.length > 0 &&
    differing.every((effect) => mayDisagree(effect.place, write, extra.includes(effect))) &&
    (shown.length === 0 ? !isAcknowledged : showsAll(work, reference));
  if (!onlyLags) return undefined;
  for (const { place } of differing) lens.omit('lagging', place);
  return { ...ending, verdict: 'complete', telling: [] };
}
