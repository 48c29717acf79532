/**
 * The near misses of sagas. A saga ends well as long as somebody remembers how far it has got, and in which direction it is going
 * (Garcia-Molina & Salem, *Sagas*, SIGMOD 1987, §4 and §5).
 */
import type { SagaFact } from '../../../protocols/contracts/index.ts';
import type { Observation } from '../../../sim/check/index.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

/** A saga of which some steps are in effect, or may still be done. */
interface Saga {
  readonly steps: number;
  /** The machine that has begun it, and those at which it has had effects. */
  readonly hosts: Set<string>;
  readonly done: Set<number>;
  readonly compensated: Set<number>;
  /** Whether one of its machines has restarted since it began. */
  wasInterrupted: boolean;
}

type Step = 'done' | 'compensated' | 'restart';

/** A near miss that arises when a saga takes a step, or one of its machines restarts, and some but not all of its steps are then in effect. */
const halfway = (
  name: string,
  about: string,
  isNearMiss: (step: Step, saga: Saga) => boolean,
): NearMissRule<readonly SagaFact[]> => ({
  name,
  about,
  start() {
    const follow = followSagas();
    return {
      enters: (observation) =>
        follow(observation).some(
          ([step, saga]) => saga.done.size > saga.compensated.size && isNearMiss(step, saga),
        ),
    };
  },
});

/** Returns a function for one run, which gives the steps that unfinished sagas have taken in a turn. */
function followSagas() {
  const begun = new Set<string>();
  const open = new Map<string, Saga>();
  const down = new Set<string>();
  return ({ host, up, state: facts = [] }: Observation<readonly SagaFact[] | undefined>) => {
    const taken: (readonly [Step, Saga])[] = [];
    if (!up) down.add(host);
    for (const saga of up && down.delete(host) ? open.values() : []) {
      if (!saga.hosts.has(host)) continue;
      saga.wasInterrupted = true;
      taken.push(['restart', saga]);
    }
    for (const fact of facts) {
      if (fact.type === 'begun') {
        const steps = fact.stages?.filter((stage) => stage !== null).length ?? fact.steps;
        if (!begun.has(fact.saga))
          open.set(fact.saga, {
            steps,
            hosts: new Set([host]),
            done: new Set(),
            compensated: new Set(),
            wasInterrupted: false,
          });
        begun.add(fact.saga);
        continue;
      }
      const saga = open.get(fact.saga);
      if (saga === undefined || saga[fact.type].has(fact.step)) continue;
      saga[fact.type].add(fact.step);
      saga.hosts.add(host);
      const { done, compensated, steps } = saga;
      if (compensated.size > 0 ? compensated.size >= done.size : done.size >= steps) open.delete(fact.saga);
      else taken.push([fact.type, saga]);
    }
    return taken;
  };
}

export const sagaNearMisses = [
  halfway(
    'half-undone',
    'A step is compensated while earlier ones are still in effect.',
    (step) => step === 'compensated',
  ),
  halfway(
    'restart-halfway',
    'A machine restarts while one of its sagas is half done.',
    (step, { compensated }) => step === 'restart' && compensated.size === 0,
  ),
  halfway(
    'restart-while-undoing',
    'A machine restarts while one of its sagas is half undone.',
    (step, { compensated }) => step === 'restart' && compensated.size > 0,
  ),
  halfway(
    'resumed-saga',
    'A saga that a restart has interrupted takes another step, and is still unfinished.',
    (step, { wasInterrupted }) => step !== 'restart' && wasInterrupted,
  ),
];
