/** Attacks on work that takes several calls between servers, such as a commit or a saga. Each round strikes at one of its messages. */

import { listens } from '../aim.ts';
import type { Attack, Attacker } from './attacker.ts';
import { isInForce } from './faults.ts';
import { isStreamed, type PeerMessage } from './peers.ts';
import type { Coroutine } from './waits.ts';

/** A deadline that is only compared with a clock cannot be measured. So a silence goes on for this long, if that takes few events. */
export const cheapSilence = { us: 75_000_000, events: 1000 };

const stepsMax = 16;

/** The heartbeats of a leader would be mistaken for the steps of the work. */
const hasSteps = ({ study, haveServersTalked }: Attacker): boolean =>
  study.leader !== 'elected' && haveServersTalked;

/** Of two servers, the one that speaks first is taken to send the requests. */
const isRequest = ({ from, to }: PeerMessage, requests: readonly PeerMessage[]): boolean =>
  !requests.some((request) => request.from === to && request.to === from);

/** Waits until callers have given up, as far as the study knows. */
function* outlastTimeouts(attacker: Attacker): Coroutine {
  const us = 1.25 * (attacker.study.timeoutsUs?.at(-1) ?? attacker.unitUs);
  yield { us, until: attacker.deadline(us) };
}

/** Begins a write, and waits for one of its messages. Nobody knows how many it has, so after a miss the next write is struck earlier. */
function* awaitStep(attacker: Attacker, counts?: typeof isRequest): Coroutine<PeerMessage | undefined> {
  const { clients, random, replicas } = attacker;
  for (let count = 1 + random.below(stepsMax); ; count = 1 + random.below(count - 1)) {
    const step = yield* attacker.awaitMessage(count, clients.ask('write', random.pick(replicas)), counts);
    if (step !== undefined || count === 1) return step;
  }
}

/** A server gets a request, but its caller hears nothing until it has given up. The request may still take effect, early or late. */
export const unansweredCall: Attack = {
  name: 'long silence',
  needs: ['pause'],
  suits: hasSteps,
  *play(attacker) {
    const { faults, random } = attacker;
    const step = yield* awaitStep(attacker, isRequest);
    if (step === undefined) return false;
    const silence = (random.below(2) === 0 && faults.block(step.to, step.from)) || faults.pause(step.to);
    if (silence === undefined) return false;
    yield* outlastTimeouts(attacker);
    const hasLasted = isInForce(silence);
    if (hasLasted && random.below(3) > 0)
      yield { us: cheapSilence.us, until: attacker.deadline(cheapSilence.us, cheapSilence.events) };
    faults.end(silence);
    if (random.below(4) === 0) yield* attacker.restart(step.from, 'keep');
    return hasLasted && silence.tookEffect();
  },
};

/** A request arrives after its caller has given up and cancelled it. The server must remember the cancellation, even across a restart. */
export const lateRequest: Attack = {
  name: 'request after its timeout',
  needs: ['partition'],
  suits: hasSteps,
  *play(attacker) {
    const { faults, random, run, unitUs } = attacker;
    const step = yield* awaitStep(attacker, isRequest);
    if (step === undefined) return false;
    const delay = faults.hold(step);
    // A caller that retries would otherwise get through, and never give up.
    const silence = faults.block(step.to, step.from);
    yield* outlastTimeouts(attacker);
    const hasLasted = isInForce(delay);
    faults.end(silence);
    // No connection would outlive a restart.
    if (!isStreamed(step.packet)) {
      yield { us: unitUs };
      if (random.below(2) === 0 && (yield* attacker.restart(step.to, 'lose-all')))
        yield { us: unitUs, until: () => listens(step.to, run.world) };
    }
    return hasLasted && delay!.tookEffect();
  },
};

/** A coordinator or a participant loses power right after it has told another one something. */
export const crashBetweenSteps: Attack = {
  name: 'crash after a message',
  needs: ['kill'],
  suits: hasSteps,
  *play(attacker) {
    const step = yield* awaitStep(attacker);
    return step !== undefined && (yield* attacker.restart(step.from, 'lose-all'));
  },
};
