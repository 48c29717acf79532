/** What the HTTP layer adds to each run: the requests that programs and balancers have seen, and why a request has hung or crashed. */

import type { AnalysedRun, RunAnalysis } from '../../engine/run/plugin.ts';
import { ReceivedRequests } from '../../programs/requests.ts';
import type { Forwarded } from '../forwarding.ts';
import { Deployments } from '../forwarding.ts';
import { explainedCrash } from './crashes.ts';
import { explainedHang, explainedLeak, traceWaits } from './hangs.ts';

/** Violations of these checks damage no data, so they have the severity `error`. */
const errorChecks = ['requests-answered', 'graceful-shutdown'];

export const requestAnalysis: RunAnalysis = {
  factsOf: (run) => ({ forwarded: undisturbedRequests(run) }),
  exercisedIn(run) {
    const received = run.kind.isComparedSerially ? receivedIn(run) : [];
    return received.length > 0 ? { received } : {};
  },
  explainCrash: explainedCrash,
  explain(violation, run) {
    const { check, evidence, cause } = violation;
    if (evidence?.type === 'leak') return explainedLeak(violation, evidence, run);
    if (!errorChecks.includes(check)) return violation;
    const hang = check === 'requests-answered' ? explainedHang(violation, run) : undefined;
    return hang ?? { ...violation, cause: { ...cause!, severity: 'error' } };
  },
  finish: traceWaits,
};

const receivedIn = ({ world }: AnalysedRun) =>
  world.programs
    .shared(ReceivedRequests)
    .list()
    .map(({ host, ...line }) => ({ entry: world.machine(host).entry, ...line }));

/**
 * The forwarded requests that no fault other than a deployment can have affected. A fault excludes everything after its start, since it can
 * leave broken connections behind. A failed call to a mock only excludes the requests that overlap it.
 */
function undisturbedRequests({ world, faults }: AnalysedRun): Forwarded[] {
  const { disturbances } = world.programs;
  const deployments = world.programs.shared(Deployments);
  const other = faults.started.find(
    ({ line: { fault }, hosts }) =>
      fault.kind !== 'restart' || fault.how !== 'stop' || !hosts.every((id) => deployments.replicas.has(id)),
  );
  return deployments.forwarded.filter(({ sentUs, end }) => {
    const endUs = end?.atUs ?? world.nowUs;
    if (other !== undefined && other.line.atUs <= endUs) return false;
    return !disturbances.periods.some(({ fromUs, toUs }) => fromUs <= endUs && sentUs <= toUs);
  });
}
