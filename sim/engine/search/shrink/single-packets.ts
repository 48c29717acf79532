/** Replaces random loss and delay by one fault for each packet, so that shrinking can find out which of them matter. */
import type { RunRecord } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { Mishap } from '../../world/network/network.ts';
import type { TimedFault } from '../../world/spec.ts';

/**
 * The scenario with reliable links, and one fault for each of those packets. Its run is usually the recorded one, but not if a packet was also
 * duplicated or hit by another fault, or if it was sent after the safety phase.
 */
export function withSinglePackets(scenario: Scenario, { mishaps = [], trace }: RunRecord): Scenario {
  const { network, faults, durationUs } = scenario;
  const packets = trace.flatMap((event) =>
    event.type === 'deliver' || event.type === 'lost' ? [{ ...event, dueUs: event.dueUs ?? event.atUs }] : [],
  );
  const arrivals = [...packets, ...mishaps];
  /** A fault takes the next packet that fits, so it must let the earlier ones pass. */
  const startUsOf = ({ from, to, message, sentUs, dueUs }: Mishap) =>
    arrivals
      .filter(
        (other) => other.dueUs < dueUs && other.from === from && other.to === to && other.message === message,
      )
      .reduce((latest, other) => Math.max(latest, other.dueUs + 1), sentUs);
  const singles = mishaps.map((mishap, index): TimedFault => {
    const { from, to, message, lateUs } = mishap;
    return {
      atUs: startUsOf(mishap),
      label: `packet ${index + 1}`,
      fault: {
        kind: 'packet',
        targets: [to],
        from,
        message,
        once: true,
        loss: [Number(lateUs === undefined), 1],
        duplicate: [0, 1],
        delay: { dist: 'constant', valueUs: lateUs ?? 0 },
      },
    };
  });
  return {
    ...scenario,
    network: { ...network, loss: [0, 1], reorder: { ...network.reorder, odds: [0, 1] } },
    faults: [...faults, ...singles.filter(({ atUs = 0 }) => atUs < durationUs)].sort(
      (left, right) => (left.atUs ?? 0) - (right.atUs ?? 0),
    ),
  };
}
