/** Executes one transaction in a simulated world, optionally with a crash at any point. */

import { type Host, type HostId, isRefused } from '../../protocols/host.ts';
import { defaultsOf } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { Check, Violation } from '../../sim/engine/index.ts';
import { FactWatch } from '../../sim/engine/run/judging/fact-watch.ts';
import type { Storage } from '../../sim/engine/world/spec.ts';
import { type LooseHost, ms, run, seconds, worldOf } from '../engine/world/fixture.ts';

type Program = (host: LooseHost) => void | Promise<void>;

export interface Transaction {
  readonly servers: Readonly<Record<HostId, Program>>;
  /** Executes the transaction from a client, which starts 100 ms after the servers. */
  readonly execute: (host: Host<never>) => Promise<void>;
  readonly checks: readonly Check[];
}

export interface Crash {
  readonly host: HostId;
  /** After an event of the world, or after this many effects (a send, a write …) of the host from the start on. */
  readonly after: { readonly event: number } | { readonly effects: number };
  /** What happens to data that the host has not synced. */
  readonly storage: Storage;
  /** How long a server is down. Clients do not restart: they would execute the transaction again. */
  readonly downUs?: number;
  /** A second server that goes down when the first restarts, and stays down for 600 ms. */
  readonly thenDown?: HostId;
}

export interface Ending {
  /** What the client learned; undefined if it crashed or is still waiting. */
  readonly result: 'done' | 'refused' | 'unknown' | undefined;
  readonly violations: readonly Violation[];
  /** The events from the client's first request until 50 ms after the answer. */
  readonly events: readonly number[];
  /** False if the transaction was over before the point of the crash. */
  readonly crashed: boolean;
  /** What the servers expose in the end. */
  readonly states: Readonly<Record<HostId, unknown>>;
}

/** One server of each role, unless `counts` says otherwise. */
export const serversOf = (
  protocol: Protocol,
  options: object,
  counts: Readonly<Record<string, number>> = {},
): Transaction['servers'] =>
  Object.fromEntries(
    Object.entries(protocol.roles).flatMap(([name, { prefix, program }]) =>
      Array.from({ length: counts[name] ?? 1 }, (_, index) => [
        `${prefix}${index + 1}`,
        program(options as never),
      ]),
    ),
  );

const startUs = 100 * ms;

export async function endingOf({ servers, execute, checks }: Transaction, crash?: Crash): Promise<Ending> {
  let result: Ending['result'];
  let lastUs = Number.POSITIVE_INFINITY;
  const c1: Program = async (host) => {
    await host.clock.sleep(startUs / ms);
    result = await execute(host as unknown as Host<never>).then(
      () => 'done' as const,
      (error) => (isRefused(error) ? 'refused' : 'unknown'),
    );
    lastUs = world.nowUs + 50 * ms;
  };
  const violations: Violation[] = [];
  const facts = new FactWatch();
  const sourceOf = (check: Check) => check.facts && facts.sourceOf(check.facts.reader);
  const always = checks.flatMap((check) =>
    check.kind === 'always'
      ? { fold: check.start({ ...defaultsOf(check.options ?? {}), within: 3000 }), source: sourceOf(check) }
      : [],
  );
  const end = checks.flatMap((check) =>
    check.kind === 'finally' ? { fold: check.start({}), source: sourceOf(check) } : [],
  );
  const events = new Set<number>();
  let crashed = false;
  const world = worldOf({
    servers,
    clients: { c1 },
    network: { latency: { dist: 'constant', valueUs: 10 * ms } },
    limits: { virtualUs: 9 * seconds },
    observer: {
      trace({ event, atUs }) {
        if (atUs >= startUs && atUs <= lastUs) events.add(event);
        if (crash === undefined || crashed || !('event' in crash.after) || crash.after.event !== event)
          return;
        world.at(atUs, () => world.machine(crash.host).kill(crash.storage));
      },
      turn(machine) {
        const { id: host, boots: incarnation, up } = machine;
        if (host === crash?.host && !up && !crashed) {
          crashed = true;
          recover(crash);
        }
        const state = machine.state();
        const observation = { seq: world.loop.event, atUs: world.nowUs, host, incarnation, up, state };
        facts.read(machine.incarnation?.reports, observation);
        for (const { fold, source } of [...always, ...end]) {
          const seen = source === undefined ? observation : source.observation;
          const violation = seen && fold.observe(seen);
          if (violation !== undefined) violations.push(violation);
        }
      },
      uncaught(machine, error) {
        const about = { hosts: [machine.id] };
        violations.push({ check: 'uncaught', message: `${machine.id}: ${error}`, about, atUs: world.nowUs });
      },
    },
  });
  world.factReaders = { accepts: (contract) => facts.contracts.includes(contract) };
  const recover = ({ host, downUs = 120 * ms, thenDown }: Crash) => {
    if (!(host in servers)) return;
    world.at(world.nowUs + downUs, () => {
      world.restart(world.machine(host));
      if (thenDown === undefined) return;
      const other = world.machine(thenDown);
      other.kill('keep');
      world.at(world.nowUs + 600 * ms, () => world.restart(other));
    });
  };
  if (crash !== undefined && 'effects' in crash.after) {
    const { effects } = crash.after;
    world.at(startUs, () => world.machine(crash.host).killAfter(effects, crash.storage));
    world.at(5 * seconds, () => world.machine(crash.host).cancelKill());
  }
  await run(world);
  for (const { fold } of end) {
    const verdict = fold.judge();
    if (verdict.verdict === 'failed') violations.push(...verdict.violations);
  }
  const states = Object.fromEntries(Object.keys(servers).map((id) => [id, world.machine(id).state()]));
  return { result, violations, events: [...events], crashed, states };
}

export const storages: readonly Storage[] = ['lose-all', 'keep', 'lose-unsynced', 'torn'];
