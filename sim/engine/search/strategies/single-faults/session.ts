/** What the census and the rounds of one run work with: clients that keep to their servers, keys, and the lengths of waits. */

import type { ReadOrWrite } from '../../../run/drivers/pacing.ts';
import type { SearchSubject } from '../../../run/strategy.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import type { DirectedCall } from '../../nemesis/clients.ts';
import { waitsOf } from '../../nemesis/lengths.ts';
import type { Script } from '../../nemesis/script.ts';

/** A client, and the server that it is sent to. Either may keep a copy of what it has read. */
export interface Reader {
  readonly client: Machine;
  readonly server: Machine;
}

/** A wait that must outlast something still ends after so many events, in case a fault makes the servers spin. */
const waitEventsMax = 40_000;
const [readersMax, bystanderCount] = [5, 2];

/** The limits of a long series of writes. */
export const writesMax = { count: 600, events: 12_000 };

export const isOfLocks = ({ workload }: SearchSubject): boolean => workload?.type === 'mutex';

/** This replica and the next ones. They are always the same, so that a run only loses those that the system has been seen to do without. */
export function lostWith({ replicas }: Attacker, replica: Machine, count: number): Machine[] {
  const at = replicas.indexOf(replica);
  return [...replicas.slice(at), ...replicas.slice(0, at)].slice(0, count);
}

export class RoundSession {
  readonly attacker: Attacker;
  readonly readers: readonly Reader[];
  /**
   * Readers that sit out most of a round. A client library that has failed to reach a server turns to another, so only these still trust
   * the one that a fault has hit. There are none if clients run no code of the system.
   */
  readonly bystanders: readonly Reader[];
  /** How long a typical operation takes, and the longest time for which a client holds a lock. */
  readonly operationUs: number;
  readonly holdUs: number;
  /** Outlasts the `within` of every check. */
  readonly withinUs: number;
  /** Also outlasts every lease, and whatever the system has been seen to wait for. */
  readonly longUs: number;
  /** Also outlasts the timers that the programs have set, and the usual timeouts that set no timer. */
  readonly longestUs: number;
  #keys = 0;

  /** @param entryPoints the servers to which clients can be sent, if that is known */
  constructor(attacker: Attacker, entryPoints: readonly Machine[]) {
    const { run, calibration, replicas } = attacker;
    const { holdUs, withinUs, longUs, longestUs } = waitsOf(run.scenario, calibration);
    this.attacker = attacker;
    this.operationUs = Math.max(1000, calibration.operationUs);
    [this.holdUs, this.withinUs, this.longUs, this.longestUs] = [holdUs, withinUs, longUs, longestUs];

    const servers = entryPoints.length > 0 ? entryPoints : replicas;
    const count = Math.min(readersMax, Math.max(servers.length, run.kind.runsClientCode ? 2 : 1));
    const all = run.world.clientMachines.map((client, at) => ({
      client,
      server: servers[at % servers.length]!,
    }));
    this.readers = all.slice(0, count);
    const hasBystanders = run.kind.runsClientCode && !isOfLocks(run.scenario) && all.length >= 2 * count;
    this.bystanders = hasBystanders ? all.slice(count).slice(-bystanderCount) : [];
  }

  /** Gives the clients the next key, so that what one fault has done is not overwritten by the round of another. */
  takeNextKey(): void {
    this.attacker.clients.useKey(this.#keys++);
  }

  /** Asks the client of a reader or, if that is busy, one that belongs to no reader. */
  ask(access: ReadOrWrite, { client, server }: Reader): DirectedCall {
    const { clients } = this.attacker;
    const isSpare = (other: Machine) =>
      [...this.readers, ...this.bystanders].every((reader) => reader.client !== other);
    return clients.ask(access, server, clients.isFree(client) ? (other) => other === client : isSpare);
  }

  /** Has every reader begin a read, and these bystanders. */
  beginReads(bystanders: readonly Reader[] = []): DirectedCall[] {
    return [...this.readers, ...bystanders].map((reader) => this.ask('read', reader));
  }

  /** Like `beginReads`, and waits briefly for the answers. */
  *readEverywhere(bystanders?: readonly Reader[]): Script {
    const calls = this.beginReads(bystanders);
    yield { us: this.attacker.unitUs / 4, until: () => calls.every(({ isOver }) => isOver) };
  }

  /**
   * Asks the servers in turn until one has served a client. The pauses grow, so that few events are spent on a long timeout.
   * @param avoided neither this server nor this client is asked, unless there is no other
   */
  *persist(access: ReadOrWrite, isTimeUp: () => boolean, avoided?: Machine): Script<boolean> {
    const { clients, unitUs, run } = this.attacker;
    const all = [...new Set(this.readers.map(({ server }) => server))];
    const others = all.filter((server) => server !== avoided);
    const fromUs = run.world.nowUs;
    const mayAsk = (client: Machine) =>
      client !== avoided && this.bystanders.every((each) => each.client !== client);
    while (!isTimeUp()) {
      const us = Math.max(unitUs / 4, (run.world.nowUs - fromUs) / 2);
      let turns = 0;
      if (
        yield* clients.askUntilServed(access, others.length > 0 ? others : all, us, () => turns++ > 0, mayAsk)
      )
        return true;
    }
    return false;
  }

  /** Has one client read and write by turns, as soon as it is free. */
  *useClient(client: Machine): Script {
    const { clients, unitUs } = this.attacker;
    const { server } = this.readers.find((reader) => reader.client === client) ?? this.readers[0]!;
    const isFree = () => clients.isFree(client);
    for (const access of ['read', 'write', 'read', 'write', 'read'] as const) {
      yield { us: 2 * (unitUs + this.holdUs), until: isFree };
      const leader = access === 'write' && this.attacker.electsLeader ? this.attacker.leader() : undefined;
      clients.ask(access, leader ?? server, (other) => other === client);
    }
    yield { us: 2 * (unitUs + this.holdUs), until: isFree };
  }

  /** Lets time pass until `untilUs`, or until that has taken so many events. */
  *waitUntil(untilUs: number, events = waitEventsMax): Script {
    const us = untilUs - this.attacker.run.world.nowUs;
    if (us > 0) yield { us, until: this.attacker.deadline(us, events) };
  }
}
