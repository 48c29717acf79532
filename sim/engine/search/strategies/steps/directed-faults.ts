/**
 * What happens to a machine that is hit at a chosen moment. A replica stays cut off until a later fault takes its place, so the others
 * must go on with whatever the interrupted step has left them.
 */

import type { RandomStream } from '../../../kernel/choices.ts';
import { replicasAmong } from '../../../scenario/hosts.ts';
import { isRequest } from '../../../world/fault-traits.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import type { Fault } from '../../../world/spec.ts';
import { build } from '../../nemesis/faults.ts';
import { aroundTimeoutUs } from '../../nemesis/lengths.ts';
import { drawFor, someOf } from '../../nemesis/odds.ts';
import { type NemesisRun, soon } from '../../nemesis/script.ts';
import type { PeerMessage } from '../../nemesis/steps.ts';
import {
  isWornOut,
  isWorthKilling,
  planStop,
  restartInstantly,
  type StoppingKind,
  stoppingKinds,
} from '../../nemesis/stops.ts';
import { aimedFaultsFor } from '../../nemesis/table.ts';
import { exchangeableIn } from './changes.ts';

/**
 * - `isolate`, `crash`, `pause`: the machine that has just acted stops taking part.
 * - `links`: it reaches only some servers, so that only those hear of what it has just done.
 * - `forget`: it restarts, and the server whose message has made it act is cut off, so that it cannot be reminded.
 * - `restart`: it restarts at once, and nothing else changes.
 * - `other`: another server is cut off.
 * - `heal`: the oldest cut ends.
 * - `none`: only clients are affected.
 */
type Blow = 'isolate' | 'crash' | 'pause' | 'links' | 'forget' | 'restart' | 'other' | 'heal' | 'none';

/** A run draws one of these lists, and an entry of it for each injection. */
const blowMixes: readonly (readonly Blow[])[] = [
  ['isolate'],
  ['isolate', 'isolate', 'forget', 'other'],
  ['isolate', 'crash', 'forget', 'forget', 'other', 'restart'],
  ['isolate', 'isolate', 'other', 'links', 'links', 'pause', 'heal', 'restart', 'restart'],
  ['isolate', 'isolate', 'links'],
];

/** At a near miss, nothing says yet which blow matters. */
const anyBlow: readonly Blow[] = [
  ...(['isolate', 'isolate', 'isolate', 'crash', 'pause'] as const),
  ...(['links', 'links', 'forget', 'restart', 'none'] as const),
];

export function directedFaults(run: NemesisRun, timeouts: Timeouts, random: RandomStream) {
  const { world, nemesis, faults } = run;
  const { permissions } = nemesis;
  const shared = aimedFaultsFor('steps').filter(({ needs }) => permissions.allows(...needs));
  const usualBlows = [...random.pick(blowMixes), ...shared];
  /** How often a server that is cut off is restarted, too. */
  const restartQuarters = random.pick([0, 0, 1, 2]);
  /** How often a server that is cut off from the others cannot be reached by clients either. */
  const clientQuarters = random.pick([0, 0, 0, 2]);
  /** Whether a server that is hit also loses track of time, so that it may not notice that it has been replaced. */
  const distortsTime = random.below(3) === 0;
  const earlier = faults.started.filter(
    ({ endedUs, line }) => endedUs === undefined && !isRequest(line.fault.kind),
  );
  /** The faults of the injections that are in force, the oldest first. Those from before count as one injection. */
  const inForce = earlier.length > 0 ? [earlier] : [];
  /** The faults that keep clients from finishing their operations. */
  const clientCuts = new Map<Machine, StartedFault>();
  let count = 0;
  const label = () => `strike ${++count} at ${world.nowUs}`;
  const outageUs = () => aroundTimeoutUs(timeouts, nemesis.typicalGapUs, random);
  const begin = (fault: Fault, lastsUs: number) =>
    nemesis.allows(fault) ? nemesis.begin({ label: label(), fault, lastsUs }) : undefined;
  /** Returns false if the machine may not be restarted now. */
  const restart = (machine: Machine) => restartInstantly(run, machine, label());

  /**
   * Returns the server that it has aimed at.
   * @param message what it has just sent, if anything
   */
  function injectAtServer(
    actor: Machine,
    informant: Machine | undefined,
    message: PeerMessage | undefined,
    blows: 'usual' | 'any',
  ): Machine {
    const members = world.membership?.planned ?? world.servers;
    const others = world.serverMachines.filter(
      (machine) => machine !== actor && members.includes(machine.id),
    );
    const other = others.length > 0 ? random.pick(others) : actor;
    const blow = random.pick(blows === 'any' ? anyBlow : usualBlows);
    if (typeof blow === 'object' && (message !== undefined || blow.hits !== 'link'))
      begin(blow.build({ victim: actor, message }, nemesis), blow.forUs ?? outageUs());
    if (blow === 'none' || typeof blow === 'object') return actor;
    const victim = blow === 'other' ? other : blow === 'forget' ? (informant ?? other) : actor;
    if (blow === 'restart' || blow === 'forget' || random.below(4) < restartQuarters)
      restart(blow !== 'forget' && random.below(4) === 0 ? other : actor);
    if (blow === 'restart') {
      if (distortsTime) distortClock(victim, 4 * outageUs());
      return victim;
    }
    const replicas = world.membership
      ? exchangeableIn(world).flatMap(({ id }) => (members.includes(id) ? id : []))
      : replicasAmong(world);
    const faultsMax = Math.max(1, (replicas.length - 1) >> 1);
    // A server that has lost some links still counts for a majority, so the oldest cut may stay.
    const isAdded = blow === 'links' && random.below(4) > 0;
    while (inForce.length >= faultsMax + Number(isAdded)) end(inForce.shift()!);
    // Nobody can take the place of a server without replicas, so it must come back by itself.
    const isReplaceable = replicas.length > 2 && replicas.includes(victim.id);
    const lastsUs = isReplaceable ? Infinity : outageUs();
    // A server that hears from no other one only notices a cut that includes the clients.
    const cutsClients = informant === undefined || random.below(4) < clientQuarters;
    const everyone = [...world.serverMachines, ...(cutsClients ? world.clientMachines : [])];
    const peers = informant === undefined ? [...others, ...world.clientMachines] : others;
    const far = blow === 'links' ? some(peers) : everyone;
    const started = blow === 'heal' ? undefined : stop(victim, blow, far, lastsUs);
    const clock = started && distortsTime ? distortClock(victim, lastsUs) : undefined;
    inForce.push([started ?? [], clock ?? []].flat());
    return victim;
  }

  /** The client crashes, or goes on after a while as if nothing had happened, or reaches only some servers. */
  function injectAtClient(client: Machine): void {
    const blow = random.pick(['crash', 'pause', 'pause', 'links'] as const);
    if (blow === 'crash') restart(client);
    else if (blow === 'pause') stop(client, blow, [], outageUs());
    else cutClient(client, some(world.serverMachines));
  }

  /**
   * Keeps a client from finishing its operation. Its retries would repair what the interrupted one has left behind.
   * @param victim the only server that it may still reach in half of the cases
   */
  function abandon(client: Machine, victim: Machine): void {
    if (isWorthKilling(run, client) && random.below(2) === 0) restart(client);
    else {
      const near = random.below(2) === 0 ? victim : undefined;
      cutClient(
        client,
        world.serverMachines.filter((machine) => machine !== near),
      );
    }
  }

  /** To be called when an operation of a client has ended. */
  function reconnect(client: Machine): void {
    const cut = clientCuts.get(client);
    clientCuts.delete(client);
    if (cut !== undefined) soon(world, () => faults.endNow(cut));
  }

  function endAll(): void {
    end([...inForce.splice(0).flat(), ...clientCuts.values()]);
  }

  function end(started: readonly StartedFault[]): void {
    for (const fault of started) faults.endNow(fault);
  }

  function some(machines: readonly Machine[]): readonly Machine[] {
    return machines.length === 0 || random.below(2) === 0
      ? random.shuffled(machines).slice(0, 1)
      : someOf(machines, random);
  }

  function cutClient(client: Machine, far: readonly Machine[]): void {
    if (clientCuts.has(client) || far.length === 0) return;
    const started = begin(build.separate([client], far), Infinity);
    if (started !== undefined) clientCuts.set(client, started);
  }

  /**
   * Does the nearest thing that the nemesis may do, if any.
   * @param far the machines that a cut puts out of the victim's reach
   */
  function stop(
    victim: Machine,
    blow: Blow,
    far: readonly Machine[],
    lastsUs: number,
  ): StartedFault | undefined {
    if (!permissions.mayTarget(victim)) return undefined;
    const stopBy = (kind: StoppingKind) => {
      const planned = kind === 'kill' && isWornOut(victim, world) ? undefined : planStop(run, victim, kind);
      return planned && nemesis.begin({ ...planned, lastsUs });
    };
    const started = blow === 'crash' ? stopBy('kill') : blow === 'pause' ? stopBy('pause') : undefined;
    if (started !== undefined || !world.serverMachines.includes(victim)) return started;
    const others = far.filter((machine) => machine !== victim);
    if (
      blow === 'links' &&
      others.length > 0 &&
      permissions.allows('partition', 'one-way') &&
      random.below(3) === 0
    ) {
      const [from, to] = random.shuffled([[victim], others]);
      return begin(build.block(from!, to!), lastsUs);
    }
    if (permissions.allows('partition', blow === 'links' ? 'bridge' : 'halves'))
      return others.length > 0 ? begin(build.separate([victim], others), lastsUs) : undefined;
    const kinds = stoppingKinds.filter((kind) => permissions.allows(kind));
    return kinds.length > 0 ? stopBy(random.pick(kinds)) : undefined;
  }

  function distortClock(victim: Machine, lastsUs: number): StartedFault | undefined {
    const drawn = drawFor(nemesis, 'clock', [victim]);
    return drawn && nemesis.begin({ ...drawn, lastsUs });
  }

  return { injectAtServer, injectAtClient, abandon, restart, reconnect, endAll };
}
