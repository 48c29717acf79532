/** Services with limited capacity. */
import type { Host } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { traffic, trafficWith, type WorkClient, workClients } from '../../protocols/traffic/index.ts';
import { failed, inconclusive, type Operation, passed, shownByOperations } from '../../sim/check/index.ts';
import type { Check, Question, Workload, WorkloadContext } from '../../sim/index.ts';

const work: Workload<WorkClient> = {
  name: 'work',
  about: 'requests that keep a server busy for a while',
  needs: workClients,
  options: {},
  operations: ['work'],
  checks: ['progress'],
  program: (context) => async (host: Host<never>) => {
    const perform = performer(context, host);
    for (;;) {
      await host.clock.sleep(host.random.below(2 * context.thinkUs + 1, 'think') / 1000);
      await perform({ f: 'work', key: context.keys[host.random.below(context.keys.length, 'key')]! });
    }
  },
  performer,
};

function performer(context: WorkloadContext<WorkClient>, host: Host<never>) {
  const service = context.connect(host);
  const session = context.session(host);
  return (question: Question) => {
    if (question.f !== 'work') throw new TypeError(`a client of this service can work, not "${question.f}"`);
    return session.operate(question, () => service.work(question.key ?? '').then(() => ({})));
  };
}

const knownBad: readonly Protocol[] = [
  {
    ...trafficWith({ budget: () => ({ earn: () => {}, spend: () => true }) }),
    name: 'zoo/traffic-retries-without-budget',
    about: 'Clients that retry as often as they like, which keeps servers overloaded (Bronson et al. 2021).',
  },
  {
    ...trafficWith({ breakerTime: () => Number.POSITIVE_INFINITY }),
    name: 'zoo/traffic-breaker-stays-open',
    about: 'Clients whose circuit breaker never tries whether the service works again.',
  },
];

export const protocols: readonly Protocol[] = [traffic, ...knownBad];

export const workloads: readonly Workload[] = [work];

/** A token bucket: in any period, `burst` requests and one more for each interval that has passed. */
export const limitKept: Check = {
  name: 'limit-kept',
  about: 'No client makes more requests than its rate limit allows.',
  kind: 'history',
  options: {
    rate: { type: 'integer', default: 20, min: 1, about: 'How many requests a client may make per second.' },
    burst: { type: 'integer', default: 2, min: 1, about: 'How many of them at once.' },
  },
  judge({ history }, { rate, burst }) {
    const intervalUs = 1_000_000 / Number(rate);
    const bySession = new Map<unknown, Operation[]>();
    for (const operation of history) {
      if (operation.type !== 'ok') continue;
      const session = operation.session ?? operation.process;
      const made = bySession.get(session);
      if (made === undefined) bySession.set(session, [operation]);
      else made.push(operation);
    }
    if (bySession.size === 0) return inconclusive('no request succeeded');
    for (const made of bySession.values()) {
      made.sort((left, right) => (left.callUs ?? 0) - (right.callUs ?? 0));
      // The period with the most requests too many begins where this level is lowest.
      let [first, least] = [0, Number.POSITIVE_INFINITY];
      for (const [at, { callUs = 0 }] of made.entries()) {
        const level = at - callUs / intervalUs;
        if (level < least) [first, least] = [at, level];
        if (level - least <= Number(burst) - 1 + 1e-6) continue;
        const ms = Math.ceil((callUs - (made[first]!.callUs ?? 0)) / 1000);
        return failed({
          check: limitKept.name,
          message: `a client made ${at - first + 1} requests in ${ms} ms; its limit is ${rate} per second, and ${burst} at once`,
          ...shownByOperations(made.slice(first, at + 1)),
        });
      }
    }
    return passed;
  },
};

export const checks: readonly Check[] = [limitKept];
