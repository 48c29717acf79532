/** Attacks on work that takes several calls between servers, such as a commit or a saga. Each round strikes at one of its messages. */
import type { Attack, Attacker, PeerMessage } from './attacker.ts';
import { isInForce } from './faults.ts';
import type { Coroutine } from './waits.ts';

/** A deadline that is only compared with a clock cannot be measured. So a silence goes on for this long, if that takes few events. */
export const cheapSilence = { us: 75_000_000, events: 1000 };

const stepsMax = 16;

/** The heartbeats of a leader would be mistaken for the steps of the work. */
const hasSteps = ({ study, haveServersTalked }: Attacker): boolean =>
  study.leader !== 'elected' && haveServersTalked;

/** Begins a write, and waits for one of its messages. Nobody knows how many it has, so after a miss the next write is struck earlier. */
function* awaitStep(attacker: Attacker, kind: 'request' | 'any'): Coroutine<PeerMessage | undefined> {
  const { clients, random, replicas } = attacker;
  for (let count = 1 + random.below(stepsMax); ; count = 1 + random.below(count - 1)) {
    const step = yield* attacker.awaitMessage(clients.ask('write', random.pick(replicas)), count, kind);
    if (step !== undefined || count === 1) return step;
  }
}

/** A server gets a request, but its caller hears nothing until it has given up. The request may still take effect, early or late. */
export const unansweredCall: Attack = {
  name: 'long silence',
  needs: ['pause'],
  suits: hasSteps,
  *play(attacker) {
    const { faults, random, study, unitUs } = attacker;
    const step = yield* awaitStep(attacker, 'request');
    if (step === undefined) return false;
    const silence = (random.below(2) === 0 && faults.block(step.to, step.from)) || faults.pause(step.to);
    if (silence === undefined) return false;
    const us = 1.25 * (study.timeoutsUs?.at(-1) ?? unitUs);
    yield { us, until: attacker.deadline(us) };
    const hasLasted = isInForce(silence);
    if (hasLasted && random.below(3) > 0)
      yield { us: cheapSilence.us, until: attacker.deadline(cheapSilence.us, cheapSilence.events) };
    faults.end(silence);
    if (random.below(4) === 0) yield* attacker.restart(step.from, 'keep');
    return hasLasted && silence.tookEffect();
  },
};

/** A coordinator or a participant loses power right after it has told another one something. */
export const crashBetweenSteps: Attack = {
  name: 'crash after a message',
  needs: ['kill'],
  suits: hasSteps,
  *play(attacker) {
    const step = yield* awaitStep(attacker, 'any');
    return step !== undefined && (yield* attacker.restart(step.from, 'lose-all'));
  },
};
