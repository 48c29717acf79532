/**
 * An operator makes a server primary. If there is a primary, it hands over: it stops accepting writes until the other server has all
 * of them, and steps down (as in Ongaro's thesis on Raft, §3.10). Otherwise it is a failover like any other.
 */
import { answerOf } from '../../building-blocks/calls.ts';
import { mayCampaign } from '../../building-blocks/log/configuration.ts';
import { type HostId, Refused, TimedOut } from '../../host.ts';
import { type CoordinatorContext, failOver } from './coordinator.ts';

/** What the appointed server does, besides what it does in a failover. */
export interface Candidate extends CoordinatorContext {
  /** The primary, if this server has heard it within the failover timeout. */
  readonly heardPrimary: HostId | null;
}

/**
 * Resolves when this server is primary.
 *
 * @throws Refused it is not a member
 * @throws TimedOut it lacks too much, or too few servers agree; there may be another primary than before, or none
 */
export async function takeOver(candidate: Candidate): Promise<void> {
  const { host, options, replica } = candidate;
  const { clock } = host;
  if (!mayCampaign(host.id, replica)) throw new Refused(`${host.id} is not a member`);
  const deadlineMs = clock.elapsed() + options.requestTimeout;
  while (candidate.primary === null) {
    if (clock.elapsed() > deadlineMs) throw new TimedOut(`${host.id} could not become primary in time`);
    const { heardPrimary } = candidate;
    if (heardPrimary !== null) {
      const timeoutMs = 2 * options.failoverTimeout;
      const reply = await answerOf(host.call(heardPrimary, 'handOver', null, { timeoutMs }));
      if (reply !== undefined) candidate.onEnded(reply.ended);
    }
    if (candidate.heardPrimary === null) await failOver(candidate);
    if (candidate.primary === null) await clock.sleep(options.heartbeatInterval);
  }
}
