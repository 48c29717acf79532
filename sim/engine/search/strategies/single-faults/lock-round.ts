/** The round of the workload `mutex`. A lock cannot be read, so rivals keep asking for it while a fault lasts, and after it has ended. */

import type { LockHold } from '../../../../check/index.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { DirectedCall } from '../../nemesis/clients.ts';
import type { Script } from '../../nemesis/script.ts';
import { callsOfVictim, endOfFault, type RoundFault, type RoundKind, type RoundMove } from './round.ts';
import type { RoundSession } from './session.ts';
import { clientRoles } from './step-names.ts';

/** With two rivals, one of them is still asking when the other has got the lock. */
const rivals = 2;
/** How often a rival that is turned away asks again during one hold. */
const requestsPerHold = 12;
/** If holds are far shorter than leases, rivals still ask no more often than this during a long fault. */
const requestsPerFault = 200;
/** Rivals wait for so many events for a lease that the scenario has not mentioned. */
const extraEventsMax = 1500;

const holdsOf = ({ attacker }: RoundSession): readonly LockHold[] => attacker.run.locks!.holds;

/** Returns a function that gives the hold which a call has been granted, if any. */
function grantOf(session: RoundSession, { client }: DirectedCall): () => LockHold | undefined {
  const { length } = holdsOf(session);
  return () =>
    holdsOf(session)
      .slice(length)
      .find((hold) => hold.client === client?.id);
}

/** Asks for the lock until a client has been granted it, and returns that client. */
function* takeLock(session: RoundSession): Script<Machine | undefined> {
  const { attacker, readers, longUs, longestUs } = session;
  const isTimeUp = attacker.deadline(longestUs);
  for (let attempt = 0; !isTimeUp(); attempt += 1) {
    const call = session.ask('write', readers[attempt % readers.length]!);
    const grant = grantOf(session, call);
    yield { us: longUs, until: () => call.isOver || grant() };
    if (grant()) return call.client;
    yield { us: longUs / requestsPerHold };
  }
  return undefined;
}

/** Keeps rivals asking for the lock until `isOver` holds. */
function* compete(session: RoundSession, { victim, atUs }: RoundFault, isOver: () => boolean): Script {
  const { attacker, readers, holdUs, longUs } = session;
  const { clients, random, run } = attacker;
  let calls: DirectedCall[] = [];
  while (!isOver()) {
    calls = calls.filter((call) => !call.isOver);
    if (calls.length < rivals)
      calls.push(clients.ask('write', random.pick(readers).server, (client) => client !== victim));
    const overdueUs = run.world.nowUs - atUs - 2 * longUs;
    yield { us: Math.max(holdUs / requestsPerHold, longUs / requestsPerFault, overdueUs / 4) };
  }
}

const moves: readonly RoundMove[] = [
  callsOfVictim,
  {
    name: 'requests during the fault',
    after: ['instant', 'one write', 'long', 'for good'],
    play(session, injected) {
      const { attacker, holdUs, longUs, longestUs } = session;
      const { length } = holdsOf(session);
      const isLong = injected.pair.fault.lasts !== 'one write';
      const hasLasted = attacker.deadline(isLong ? longUs : holdUs / 4, Infinity);
      const isTooCostly = attacker.deadline(longestUs, extraEventsMax);
      return compete(
        session,
        injected,
        () => hasLasted() && (!isLong || holdsOf(session).length > length || isTooCostly()),
      );
    },
  },
  endOfFault,
  {
    // A former holder may now renew or release the lock of its successor.
    name: 'requests after the fault',
    after: ['one write', 'long'],
    play(session, injected) {
      const { attacker, holdUs } = session;
      return compete(session, { ...injected, atUs: attacker.run.world.nowUs }, attacker.deadline(holdUs));
    },
  },
];

export const lockRound: RoundKind = {
  activities: ['write', 'contended write'],
  *prepare(session, activity) {
    const { attacker, readers, holdUs, operationUs } = session;
    const { clients, unitUs } = attacker;
    yield { us: 2 * unitUs + (rivals + 2) * holdUs, until: () => clients.areIdle };
    session.takeNextKey();
    if (activity === 'write') return clients.free > 0 ? new Map() : undefined;
    const holder = yield* takeLock(session);
    if (holder === undefined) return undefined;
    const roles = new Map([[clientRoles.holder, holder]]);
    const { client: waiter } = activity === 'rest' ? session.ask('write', readers.at(-1)!) : {};
    yield { us: Math.min(holdUs / 8, 8 * operationUs) };
    return waiter === undefined ? roles : roles.set(clientRoles.waiter, waiter);
  },
  begin(session, activity, reader) {
    const call = session.ask('write', reader);
    const grant = grantOf(session, call);
    return {
      client: call.client,
      stage() {
        const hold = grant();
        return hold === undefined ? '' : hold.untilUs === undefined ? 'holding, ' : 'releasing, ';
      },
      *finish(until) {
        const isOver = () => call.isOver || (activity === 'contended write' && grant() !== undefined);
        yield { us: 2 * (session.attacker.unitUs + session.holdUs), until: () => until() || isOver() };
      },
    };
  },
  moves,
};
