/** An attack on work that takes several calls between servers, such as a commit or a saga. Each round injects a fault at one of its requests. */

import { outlastFactor } from '../../../world/machines/timeouts.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { build } from '../../nemesis/faults.ts';
import { isInForce } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { isStreamed, listens, type PeerMessage } from '../../nemesis/steps.ts';
import type { Attack } from './attack.ts';

const requestsMax = 16;

/** Of two servers, the one that speaks first is taken to send the requests. */
const isRequest = ({ from, to }: PeerMessage, requests: readonly PeerMessage[]): boolean =>
  !requests.some((request) => request.from === to && request.to === from);

/** Begins a write, and waits for one of its requests. Nobody knows how many it has, so after a miss the next write gets its fault earlier. */
function* awaitRequest(attacker: Attacker): Script<PeerMessage | undefined> {
  const { clients, random, replicas } = attacker;
  for (let count = 1 + random.below(requestsMax); ; count = 1 + random.below(count - 1)) {
    const request = yield* attacker.awaitMessage(
      count,
      clients.ask('write', random.pick(replicas)),
      isRequest,
    );
    if (request !== undefined || count === 1) return request;
  }
}

/** A request arrives after its caller has given up and cancelled it. The server must remember the cancellation, even across a restart. */
export const lateRequest: Attack = {
  name: 'request after its timeout',
  needs: ['partition'],
  // The heartbeats of a leader would be mistaken for the requests of the work.
  suits: ({ study, haveServersTalked }) => study.leader !== 'elected' && haveServersTalked,
  *play(attacker) {
    const { faults, random, run, study, unitUs } = attacker;
    const request = yield* awaitRequest(attacker);
    if (request === undefined) return false;
    const delay = faults.hold(request);
    // A caller that retries would otherwise get through, and never give up.
    const silence = faults.start(build.block(request.to, request.from));
    const us = outlastFactor * (study.timeoutsUs?.at(-1) ?? unitUs);
    yield { us, until: attacker.deadline(us) };
    const hasLasted = isInForce(delay);
    faults.end(silence);
    // No connection would outlive a restart.
    if (!isStreamed(request.packet)) {
      yield { us: unitUs };
      if (random.below(2) === 0 && (yield* attacker.restart(request.to, 'lose-all')))
        yield { us: unitUs, until: () => listens(request.to, run.world) };
    }
    return hasLasted && delay!.tookEffect();
  },
};
