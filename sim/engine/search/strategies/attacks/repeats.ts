/** Attacks in which a request or a message arrives a second time, after the system has moved on. */

import { build } from '../../nemesis/faults.ts';
import { type AttemptedFault, isInForce } from '../../nemesis/open-faults.ts';
import { soon } from '../../nemesis/script.ts';
import { isReply, watchPeers } from '../../nemesis/steps.ts';
import type { Attack } from './attack.ts';

/** A client library hears no answer, and repeats its write after later ones and after a restart. The write must not take effect twice. */
export const lostAnswer: Attack = {
  name: 'lost answer',
  needs: ['partition'],
  suits: ({ run, clients, haveServersTalked }) =>
    haveServersTalked && clients.hasWrites && run.kind.runsClientCode,
  *play(attacker) {
    const { clients, faults, random, replicas, unitUs } = attacker;
    const leader = attacker.leader();
    const write = clients.ask('write', leader);
    const { client } = write;
    if (client === undefined) return false;
    // The request must get past a handshake, and must have set something in motion.
    if ((yield* attacker.awaitMessage(1, write, () => write.contacted.length > 0)) === undefined)
      return false;
    const losses = attacker.run.world.serverMachines.map((server) =>
      faults.start(build.block(server, client)),
    );
    yield { us: unitUs / 16 };
    yield* attacker.serve('read', [leader]);
    yield* attacker.write(random.pick([1, 4, 4]), [leader]);
    for (const victim of attacker.mayCrashAll ? replicas : [leader]) yield* attacker.restart(victim, 'keep');
    faults.endAll();
    yield { us: 2 * unitUs, until: () => write.isOver };
    return losses.some((loss) => loss?.tookEffect());
  },
};

/** The messages with which servers have dealt with the absence of one of them arrive again after a write. They must not undo it. */
export const lateCopies: Attack = {
  name: 'old messages arrive again',
  needs: ['packet', 'partition'],
  suits: ({ hasDatagrams }) => hasDatagrams,
  *play(attacker) {
    const { faults, run, unitUs } = attacker;
    // The first message of each kind on each link.
    const copies = new Map<string, AttemptedFault>();
    const stop = watchPeers(run.world, (message) => {
      const key = `${message.from.id} ${message.to.id} ${message.packet.kind.name}`;
      if (copies.has(key) || isReply(message.packet)) return;
      copies.set(key, undefined);
      soon(run.world, () => copies.set(key, faults.start(build.message('copied', message))));
    });
    const absent = attacker.leader();
    const absence = faults.isolate(absent);
    yield* attacker.write(1, attacker.besides(absent));
    // While it is still away, the next write has no copy to spare.
    if (attacker.random.below(2) === 0) {
      faults.end(absence);
      yield { us: unitUs };
    }
    stop();
    const isWritten = yield* attacker.write(2, attacker.besides(absent));
    const isRepeated = [...copies.values()].some((copy) => isInForce(copy) && copy!.tookEffect());
    const leader = attacker.leader();
    faults.end(...copies.values());
    yield { us: unitUs / 256 };
    faults.end(absence);
    if (attacker.electsLeader) yield* attacker.depose(leader);
    return isWritten && isRepeated;
  },
};
