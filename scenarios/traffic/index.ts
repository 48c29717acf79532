import { integer } from '../../protocols/options.ts';
import { traffic, workClients } from '../../protocols/traffic/main.ts';
import { trafficWith } from '../../protocols/traffic/service.ts';
import { failed, inconclusive, passed, shownByOperations } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { variant } from '../general/variant.ts';
import { nothing, repeatedly } from '../general/workload.ts';

const work = defineWorkload({
  name: 'work',
  about: 'requests that keep a server busy for a while',
  needs: workClients,
  calls: ['work'],
  operations: ['work'],
  checks: ['progress'],
  handlers: ({ client, operate }) => ({
    work: (question) => operate(question, () => client.work(question.key ?? '').then(nothing)),
  }),
  generate: repeatedly(({ anyKey }) => ({ f: 'work', key: anyKey() })),
});

const knownBad = [
  variant(
    'zoo/traffic-retries-without-budget',
    'Clients that retry as often as they like, which keeps servers overloaded (Bronson et al. 2021).',
    trafficWith({ budget: () => ({ earn: () => {}, spend: () => true }) }),
  ),
  variant(
    'zoo/traffic-breaker-stays-open',
    'Clients whose circuit breaker never tests whether the service works again.',
    trafficWith({ breakerTime: () => Number.POSITIVE_INFINITY }),
  ),
];

export const protocols = [traffic, ...knownBad];

export const workloads = [work];

/** A token bucket: in any period, `burst` requests and one more for each interval that has passed. */
export const limitKept: Check = {
  name: 'limit-kept',
  about: 'No client makes more requests than its rate limit allows.',
  kind: 'history',
  options: {
    rate: integer(20, 'How many requests a client may make per second.'),
    burst: integer(2, 'How many requests a client may make in one burst.'),
  },
  judge({ history }, { rate, burst }) {
    const intervalUs = 1_000_000 / Number(rate);
    const succeeded = history.filter(({ type }) => type === 'ok');
    const bySession = Map.groupBy(succeeded, ({ session, process }) => session ?? process);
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
