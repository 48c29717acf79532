/** Attacks on work that takes several calls between servers, such as a commit or a saga. Each round strikes at one of its messages. */
import type { Attack, Attacker } from './attacker.ts';
import { isInForce } from './faults.ts';

/** A deadline that is only compared with a clock cannot be measured. So a silence goes on for this long, if that takes few events. */
export const cheapSilence = { us: 150_000_000, events: 1000 };

/** The heartbeats of a leader would be mistaken for the steps of the work. */
const hasSteps = ({ study, run }: Attacker): boolean =>
  study.leader !== 'elected' && run.world.serverMachines.length > 1;

/** Begins a write, and waits for one of its messages. Early ones are likelier, since nobody knows how many there are. */
function awaitStep(attacker: Attacker) {
  const { clients, random, replicas } = attacker;
  return attacker.awaitMessage(
    clients.ask('write', random.pick(replicas)),
    1 + random.below(random.pick([2, 4, 4, 12])),
  );
}

/** A server gets a request, but its caller hears nothing until it has given up. The request may still take effect, early or late. */
export const unansweredCall: Attack = {
  name: 'silence until callers give up',
  needs: ['pause'],
  suits: hasSteps,
  *play(attacker) {
    const { faults, random, study, unitUs } = attacker;
    const step = yield* awaitStep(attacker);
    if (step === undefined) return false;
    const silence = (random.below(2) === 0 && faults.block(step.to, step.from)) || faults.pause(step.to);
    if (silence === undefined) return false;
    const isLongEnough = attacker.deadline(cheapSilence.us, cheapSilence.events);
    yield { us: 1.25 * (study.timeoutsUs?.at(-1) ?? unitUs) };
    const hasLasted = isInForce(silence);
    if (hasLasted && random.below(3) > 0) yield { us: cheapSilence.us, until: isLongEnough };
    faults.end(silence);
    if (random.below(4) === 0) yield* attacker.restart(step.from, 'keep');
    return hasLasted && silence.tookEffect();
  },
};

/** A coordinator or a participant loses power right after it has told another one something. */
export const crashBetweenSteps: Attack = {
  name: 'crash between two steps',
  needs: ['kill'],
  suits: hasSteps,
  *play(attacker) {
    const step = yield* awaitStep(attacker);
    return step !== undefined && (yield* attacker.restart(step.from, 'lose-all'));
  },
};
