/** Adds and removes servers of a running cluster (thesis §4). */
import type { LearnersClient, MembersClient } from '../../clients.ts';
import { type Host, type HostId, isRefused, TimedOut } from '../../host.ts';
import type { ChangeWire } from './changes.ts';
import type { Change } from './configuration.ts';
import { LeaderRoute, type RouteOptions } from './route.ts';

const pauseMs = 20;

type Connect<T> = (host: Host<ChangeWire>, servers: readonly HostId[], options: RouteOptions) => T;
type CarryOut = (change: Change) => Promise<void>;

const createMembersClient = (carryOut: CarryOut): MembersClient => ({
  add: (server) => carryOut({ change: 'add', server }),
  remove: (server) => carryOut({ change: 'remove', server }),
});

export const membersClient: Connect<MembersClient> = (host, servers, options) =>
  createMembersClient(changesBy(host, servers, options));

/** For protocols with learners. */
export const learnersClient: Connect<LearnersClient> = (host, servers, options) => {
  const carryOut = changesBy(host, servers, options);
  return {
    ...createMembersClient(carryOut),
    addLearner: (server) => carryOut({ change: 'addLearner', server }),
  };
};

function changesBy(host: Host<ChangeWire>, servers: readonly HostId[], options: RouteOptions): CarryOut {
  const route = new LeaderRoute(host, servers, options);
  /** The configuration to change, as far as this machine knows. A leader with a later one says so. */
  let latest = { index: 0, term: 0 };
  return async (change) => {
    const deadline = route.deadline();
    let sent = false;
    try {
      for (;;) {
        const { index, term } = latest;
        const reply = await route.request('change', { ...change, index, term }, deadline);
        sent = true;
        if (reply.status === 'done') return;
        if (reply.status === 'impossible') throw new TimedOut(reply.why);
        latest = reply;
        await host.clock.sleep(pauseMs);
      }
    } catch (error) {
      // A copy of an earlier request may still arrive.
      if (isRefused(error) && sent) throw new TimedOut(error.message);
      throw error;
    }
  };
}
