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
  const arrivals = [...arrivalsIn(trace), ...mishaps];
  const singles = mishaps.map((mishap, index) => faultForPacket(mishap, arrivals, `packet ${index + 1}`));
  return {
    ...scenario,
    network: { ...network, loss: [0, 1], reorder: { ...network.reorder, odds: [0, 1] } },
    faults: [...faults, ...singles.filter(({ atUs = 0 }) => atUs < durationUs)].sort(
      (left, right) => (left.atUs ?? 0) - (right.atUs ?? 0),
    ),
  };
}

/** The packets of a run, each with the time at which it was due at its machine. */
export const arrivalsIn = (trace: RunRecord['trace']) =>
  trace.flatMap((event) =>
    event.type === 'deliver' || event.type === 'lost' ? [{ ...event, dueUs: event.dueUs ?? event.atUs }] : [],
  );

/** A fault takes the next packet that fits, so it begins after the earlier `arrivals` of that kind. */
export function faultForPacket(
  { from, to, message, sentUs, dueUs, lateUs }: Mishap,
  arrivals: readonly Pick<Mishap, 'from' | 'to' | 'message' | 'dueUs'>[],
  label: string,
): TimedFault {
  const earlier = arrivals.filter(
    (other) => other.dueUs < dueUs && other.from === from && other.to === to && other.message === message,
  );
  return {
    atUs: earlier.reduce((latest, other) => Math.max(latest, other.dueUs + 1), sentUs),
    label,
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
}
