/**
 * Swarm testing (Groce et al., *Swarm Testing*, ISSTA 2012). Each seed omits some kinds of faults and has its own
 * intensity, because a run in which everything breaks at once hides bugs that a single kind of fault would reveal.
 */
import type { Choices } from '../../kernel/choices.ts';
import type { Distribution, NemesisSpec } from '../spec.ts';

export interface Swarm {
  /** The nemesis of this seed. */
  readonly spec: NemesisSpec;
  /** What was chosen, for reports: which kinds of faults, how often they start and how long they last. */
  readonly drawn: Readonly<Record<string, string>>;
}

/** Factors in quarters. The mild ones come first: rare and short faults. */
const gapQuarters = [16, 8, 4, 2, 1];
const lengthQuarters = [1, 2, 4, 8];

export function drawSwarm(spec: NemesisSpec, choices: Choices): Swarm {
  const random = choices.stream('swarm');
  const chosen = spec.faults.filter(() => random.below(2) === 1);
  const faults = (chosen.length > 0 ? chosen : [random.pick(spec.faults)]).map((kind) => ({
    ...kind,
    weight: kind.weight * (1 + random.below(4)),
  }));
  const gap = random.pick(gapQuarters);
  const length = random.pick(lengthQuarters);
  return {
    spec: { ...spec, faults, every: scaled(spec.every, gap), lasts: scaled(spec.lasts, length) },
    drawn: {
      'fault kinds': faults.map(({ kind, weight }) => (weight === 1 ? kind : `${kind}×${weight}`)).join(', '),
      'time between faults': `×${gap / 4}`,
      'length of faults': `×${length / 4}`,
    },
  };
}

/** Multiplies all durations of a distribution. */
function scaled(distribution: Distribution, quarters: number): Distribution {
  const entries = Object.entries(distribution).map(([key, value]) =>
    key.endsWith('Us') ? [key, Math.round((value * quarters) / 4)] : [key, value],
  );
  return Object.fromEntries(entries) as Distribution;
}
