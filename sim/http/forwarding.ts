/** What load balancers learn of deployments, and what becomes of the requests that they pass on. Times are in virtual microseconds. */

import type { HostId } from '../../protocols/host.ts';
import { guessRoute } from '../programs/requests.ts';

/** A replica from one deployment to the next. */
export interface Release {
  readonly host: HostId;
  /** Whether a deployment has started it. */
  readonly isNew: boolean;
  /** When it got SIGTERM, and when its grace period ended. */
  stop?: { readonly signalUs: number; readonly killUs: number };
}

/** A request that a load balancer has passed to a replica. */
export interface Forwarded {
  /** The machine that has sent it to the balancer. */
  readonly caller: HostId | undefined;
  /** Its method and its path, without ids. */
  readonly route: string;
  readonly to: Release;
  readonly sentUs: number;
  /** How long after SIGTERM the balancer still sends requests to a replica. */
  readonly lagUs: number;
  /** Set if it had been sent but was not known to have arrived when the replica got SIGTERM. */
  wasOnItsWay?: boolean;
  /** Absent while it is open. */
  end?: {
    readonly atUs: number;
    /**
     * The status of a complete response, or how the connection was lost: the replica had closed it while it was `idle`, it had
     * `expired` as the replica had announced, the caller had `left`, or it was `cut` in any other way.
     */
    readonly result: number | 'idle' | 'expired' | 'left' | 'cut';
  };
}

export class Deployments {
  /** The machines that share their load balancer with another replica, so that they can be replaced without an outage. */
  readonly replicas = new Set<HostId>();
  /** The requests to those machines, in the order in which they were sent. */
  readonly forwarded: Forwarded[] = [];

  /** @param request its route may still contain ids */
  note(request: Forwarded): Forwarded {
    const noted = { ...request, route: guessRoute({ name: request.route }) };
    if (this.replicas.has(noted.to.host)) this.forwarded.push(noted);
    return noted;
  }
}
