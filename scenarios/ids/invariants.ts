/** Invariants about leased worker numbers. */
import type { AllocatorView, LeasedIdView } from '../../protocols/ids/index.ts';
import {
  type Holding,
  type Invariant,
  linearizable,
  modelNamed,
  mutualExclusion,
  shownByStates,
  sometimes,
  uniqueIds,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';

const exclusive: Invariant = {
  name: 'worker-number-exclusive',
  about: 'No two workers have valid leases for the same number at the same time.',
  kind: 'always',
  reads: (state) => ((state as Partial<LeasedIdView>).number ?? null) !== null,
  start() {
    let nowUs = 0;
    const holdings = (state: unknown): Holding[] | undefined => {
      const { role, number, remainingMs } = state as Partial<LeasedIdView>;
      if (role !== 'worker') return undefined;
      if (number === null || number === undefined || remainingMs === undefined) return [];
      return [{ resource: `number ${number}`, untilUs: nowUs + Math.floor(remainingMs * 1000) }];
    };
    const { name, about } = exclusive;
    const fold = mutualExclusion(name, about, holdings).start();
    return {
      observe(observation) {
        nowUs = observation.atUs;
        return fold.observe(observation);
      },
    };
  },
};

/** Otherwise the next worker with this number may use the same times. */
const boundKept: Invariant = {
  name: 'bound-kept',
  about: 'The allocator never forgets up to which time the ids of a worker may reach.',
  kind: 'always',
  reads: (state) => (state as Partial<AllocatorView>).boundOf !== undefined,
  start() {
    /** The latest bound that a worker has received, by number. */
    const granted = new Map<number, { readonly host: string; readonly bound: number }>();
    return {
      observe({ host, up, state, atUs }) {
        const {
          number,
          bound = -1,
          boundOf,
        } = ((up && state) || {}) as Partial<Omit<LeasedIdView, 'role'> & Omit<AllocatorView, 'role'>>;
        if (number !== undefined && number !== null && bound > (granted.get(number)?.bound ?? -1)) {
          granted.set(number, { host, bound });
        }
        if (boundOf === undefined) return undefined;
        for (const [number, { host: worker, bound }] of granted) {
          const known = boundOf(number) ?? -1;
          if (known >= bound) continue;
          const message = `${worker} may use times up to ${bound} with number ${number}, and ${host} only knows of ${known}`;
          const states = [{ host, sinceUs: atUs, shows: { number, known, bound } }];
          return { check: boundKept.name, message, atUs, ...shownByStates(states, { hosts: [worker] }) };
        }
        return undefined;
      },
    };
  },
};

const passedOn = sometimes(
  'worker-number-passed-on',
  'A number is assigned to another worker.',
  ({ state }) => ((state as Partial<AllocatorView> | undefined)?.reassigned ?? 0) > 0,
);

const neverTwice: Check = {
  name: 'unique-ids',
  about: 'No identifier is generated twice.',
  kind: 'history',
  fits: ({ operations = ['generate'] }) => operations.every((f) => f === 'generate'),
  judge: ({ history }) => uniqueIds(history),
};

const rising: Check = {
  name: 'rising-ids',
  about: 'Every id is greater than all that were generated before.',
  kind: 'history',
  fits: ({ operations = ['generate'] }) => operations.every((f) => f === 'generate'),
  judge({ history }) {
    const numbers = history.map((one) => (one.type === 'ok' ? { ...one, output: Number(one.output) } : one));
    return linearizable(numbers, modelNamed('rising-ids'));
  },
};

export const idChecks: readonly Check[] = [neverTwice, rising, exclusive, boundKept, passedOn];
