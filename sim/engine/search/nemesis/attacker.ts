/** What attacks, experiments and rounds of single faults are written with. Every wait is for an effect, and has a deadline that follows from the study of the system. */

import type { RandomStream } from '../../kernel/choices.ts';
import type { ReadOrWrite } from '../../run/drivers/pacing.ts';
import type { Calibration } from '../../run/profile/calibration.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import type { ClusterStudy } from '../../scenario/study.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Storage } from '../../world/spec.ts';
import { type DirectedCall, DirectedClients } from './clients.ts';
import { build } from './faults.ts';
import { unitUsOf } from './lengths.ts';
import { type AttemptedFault, isInForce, OpenFaults } from './open-faults.ts';
import type { NemesisRun, Script } from './script.ts';
import { mayCrashSeveral } from './settings.ts';
import { isStreamed, type PeerMessage, watchPeers } from './steps.ts';

/** How many units of time the system gets to serve a client. */
const timeoutFactor = 5;
/** No wait for an answer takes more events than this, in case a fault makes the servers spin. */
const waitEventsMax = 6000;
/** A system gets this long to start. */
const startUsMax = 80_000_000;

export class Attacker {
  readonly run: NemesisRun;
  readonly random: RandomStream;
  readonly clients: DirectedClients;
  readonly faults: OpenFaults;
  readonly calibration: Calibration;
  readonly study: ClusterStudy;
  /** See `unitUsOf`. */
  readonly unitUs: number;
  /** The largest group of servers that run the same program. */
  readonly replicas: readonly Machine[];
  /** Whether servers have sent each other something that the network may deliver twice. */
  hasDatagrams = false;

  constructor(run: NemesisRun, calibration: Calibration) {
    const { world } = run;
    this.run = run;
    this.random = world.choices.stream('attacks');
    this.clients = new DirectedClients(run, this.random);
    this.faults = new OpenFaults(run);
    this.calibration = calibration;
    this.study = calibration.study ?? {};
    this.unitUs = unitUsOf(calibration);
    this.replicas = replicasAmong(world).map((id) => world.machine(id));
    watchPeers(world, ({ packet }) => {
      this.hasDatagrams ||= !isStreamed(packet);
    });
  }

  /** The replica that seems to lead now, or a random one. */
  leader(among = this.replicas): Machine {
    return this.run.faults.leader.among(among) ?? this.random.pick(among);
  }

  /** Whether any two servers have talked to each other. In some systems, the clients do all the work. */
  get haveServersTalked(): boolean {
    const { serverMachines, network } = this.run.world;
    return serverMachines.some((_, at) =>
      serverMachines.slice(0, at).some(({ index }) => network.haveTalked(at, index)),
    );
  }

  get electsLeader(): boolean {
    return this.study.leader === 'elected' && this.replicas.length > 1;
  }

  /** Whether the scenario allows more than a minority to lose their memory at the same time. */
  get mayCrashAll(): boolean {
    return mayCrashSeveral(this.run.given);
  }

  /** The other replicas, in random order. */
  besides(server: Machine): Machine[] {
    return this.random.shuffled(this.replicas.filter((other) => other !== server));
  }

  /** Returns a test of whether so much time, or so many events, have passed from now. */
  deadline(us: number, events = waitEventsMax): () => boolean {
    const { world } = this.run;
    const [untilUs, lastEvent] = [world.nowUs + us, world.loop.event + events];
    return () => world.nowUs >= untilUs || world.loop.event >= lastEvent;
  }

  /** Waits until the system works, and has each client use it once. Returns false if it does not start, or its clients cannot be directed. */
  *awaitStart(): Script<boolean> {
    const { clients, replicas, run } = this;
    const { startUs = 0 } = this.study;
    const isTimeUp = this.deadline(startUsMax + startUs, 8 * waitEventsMax);
    const hasBegun = () => !run.faults.areHeld && clients.free + clients.busy.length > 0;
    yield { us: startUsMax, until: () => hasBegun() || isTimeUp() };
    yield { us: timeoutFactor * this.unitUs + startUs, until: () => clients.free > 0 };
    if (clients.free === 0) return false;
    if (!(yield* clients.askUntilServed('write', replicas, Math.max(startUs, this.unitUs) / 4, isTimeUp)))
      return false;
    const servers = Array.from({ length: clients.free }, (_, at) => replicas[at % replicas.length]!);
    yield* clients.askEach('read', servers, this.unitUs);
    // Servers that replicate in the background may not have shown yet who talks to whom.
    for (let left = timeoutFactor; left > 0 && !this.haveServersTalked; left -= 1) yield { us: this.unitUs };
    return true;
  }

  /** Returns as soon as one of the servers has served a client, or false if none does. */
  serve(access: ReadOrWrite, servers = this.replicas): Script<boolean> {
    return this.clients.askUntilServed(
      access,
      servers,
      this.unitUs / 5,
      this.deadline(timeoutFactor * this.unitUs),
    );
  }

  /** Writes so many times, one after the other. Returns false as soon as that fails. */
  *write(times: number, servers = this.replicas): Script<boolean> {
    for (let left = times; left > 0; left -= 1) if (!(yield* this.serve('write', servers))) return false;
    return true;
  }

  /** Waits until the system has got over the last faults, which may take as long as a start. Returns false if it does not. */
  *awaitRecovery(): Script<boolean> {
    const { clients, replicas, unitUs } = this;
    yield { us: 2 * unitUs, until: () => clients.areIdle };
    const isTimeUp = this.deadline(startUsMax, waitEventsMax / 2);
    // The second write makes the leader stand out from the servers that were only catching up.
    return (yield* clients.askUntilServed('write', replicas, unitUs / 5, isTimeUp)) && (yield* this.write(1));
  }

  /** Waits until the operator has carried out all orders, or `until` holds. Returns false if it is still at work. */
  *awaitOperator(until = () => false): Script<boolean> {
    const operator = this.run.world.operator!;
    const isTimeUp = this.deadline(startUsMax, 2 * waitEventsMax);
    if (!operator.isIdle) yield { us: startUsMax, until: () => operator.isIdle || until() || isTimeUp() };
    return operator.isIdle;
  }

  /** Returns how many replicas have answered. */
  readEverywhere(): Script<number> {
    return this.clients.askEach('read', this.replicas, this.unitUs / 4);
  }

  /** Waits until the others serve a client while a fault hinders the leader. Returns whether they had to replace it for that. */
  *awaitFailover(leader: Machine, injected: AttemptedFault, access: ReadOrWrite = 'write'): Script<boolean> {
    const { world, attacks } = this.run;
    if (injected === undefined || !(yield* this.serve(access, this.besides(leader)))) return false;
    // If they are much quicker than a failover, the guess at the leader was wrong, or they do not need one for this.
    const isReplaced = isInForce(injected) && world.nowUs - injected.line.atUs > this.unitUs / 4;
    if (isReplaced) attacks.failovers += 1;
    return isReplaced;
  }

  /** Waits for a failover with reads, which repair nothing. If followers answer those by themselves, it takes a write. */
  *awaitFirstAnswer(leader: Machine, injected: AttemptedFault): Script<boolean> {
    return (
      (yield* this.awaitFailover(leader, injected, 'read')) || (yield* this.awaitFailover(leader, injected))
    );
  }

  /** Makes the followers answer for their copies, before the leader can repair them. Returns whether they have. */
  depose(leader = this.leader()): Script<boolean> {
    return this.awaitFirstAnswer(leader, this.faults.disconnect(leader) ?? this.faults.silence(leader));
  }

  /** Kills a server, and boots it at once. Returns false if the scenario does not allow that. */
  *restart(server: Machine, storage: Storage): Script<boolean> {
    const injected = this.faults.start(build.crash([server], storage));
    yield { us: 1 };
    this.faults.end(injected);
    yield { us: 1 };
    return injected !== undefined;
  }

  /**
   * Waits until servers have sent each other so many messages that count, or the call is over. Returns the last, which is still on its way.
   * @param counts gets a message, and those that have counted so far
   */
  *awaitMessage(
    count: number,
    call?: DirectedCall,
    counts: (message: PeerMessage, earlier: readonly PeerMessage[]) => boolean = () => true,
  ): Script<PeerMessage | undefined> {
    const messages: PeerMessage[] = [];
    const stop = watchPeers(this.run.world, (message) => counts(message, messages) && messages.push(message));
    yield { us: this.unitUs, until: () => call?.isOver || messages.length >= count };
    stop();
    return messages[count - 1];
  }

  /** Ends all faults, and gives the servers some time to find each other again. */
  *heal(units: number): Script {
    const { world } = this.run;
    this.faults.endAll();
    const retransmitsAtUs = world.network.retransmitsAtUs(this.replicas.map(({ index }) => index)) ?? 0;
    const catchUpUs = Math.min(this.unitUs, Math.max(0, retransmitsAtUs - world.nowUs));
    yield { us: Math.max(units * (this.unitUs + 2 * catchUpUs), this.faults.disksBusyUntilUs - world.nowUs) };
  }
}
