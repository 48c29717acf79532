/**
 * A bench whose system is a service in memory, so that a whole search takes milliseconds. The engine's own code holds and strikes its
 * requests, its workers and its start-ups. `../benches.test.ts` checks that it behaves as the real bench does.
 *
 * It has no transactions, pools, hangs, invariants, power losses or webhooks. Rules about those need the real bench.
 */

import { distinctBy } from '../../../../sim/check/collections.ts';
import { answerOf } from '../../../../sim/check/index.ts';
import { Interruptions } from '../../../../sim/engine/run/drivers/interruptions.ts';
import type { Outcome } from '../../../../sim/engine/run/outcome.ts';
import { clientIds } from '../../../../sim/engine/scenario/hosts.ts';
import { publishes } from '../../../../sim/engine/world/programs/footprints.ts';
import type { ClientMove, Experiment, Round } from '../../../../sim/web/races/experiment.ts';
import { replicaOf, roundUs, unscheduled } from '../../../../sim/web/races/experiment.ts';
import { uuidsOf } from '../../../../sim/web/races/judge/copies.ts';
import type { AnyBench, BenchOptions, InTurn, Retried } from '../../../../sim/web/races/lab/bench.ts';
import { quietUs, WorldEnded } from '../../../../sim/web/races/lab/bench.ts';
import { StartUps } from '../../../../sim/web/races/lab/start-ups.ts';
import type { WorkerExperiment } from '../../../../sim/web/races/lab/workers.ts';
import { meetsWorker, WorkerHolds } from '../../../../sim/web/races/lab/workers.ts';
import { duplicateOf, withValues } from '../../../../sim/web/races/moves.ts';
import type { Call, Observed } from '../../../../sim/web/races/observation.ts';
import { isUnserved } from '../../../../sim/web/races/observation.ts';
import type { TestedSystem } from '../../../../sim/web/races/system.ts';
import { MemoryClients } from './clients.ts';
import type { Service } from './steps.ts';
import { Crashed, MemoryWorld } from './world.ts';

const warmUpUs = 1_000_000;
const busyUsMax = 1_000_000;
/** What each repetition adds to a request. */
const slownessUs = 37_000;
const readsWhileStale = 7;

export class MemoryBench implements AnyBench {
  startUs = 0;
  startWriters: readonly string[] = [];
  readonly keptConnections = 0;
  readonly concern = undefined;
  readonly #system: TestedSystem;
  readonly #seed: string;
  readonly #world: MemoryWorld;
  readonly #interruptions: Interruptions;
  readonly #clients: MemoryClients;
  readonly #workers: WorkerHolds;
  readonly #startUps: StartUps | undefined;
  #earlier: readonly Call[] = [];
  #cookies = { first: new Map(), saved: new Map() } as Record<'first' | 'saved', MemoryClients['cookies']>;
  #hasNewSessions = false;
  #activeUs = 0;
  #kills = 0;
  #crash: Crashed | undefined;

  constructor(service: Service, system: TestedSystem, seed: string, { hasStartUp }: BenchOptions) {
    const { scenario } = system;
    const world = new MemoryWorld(scenario, service, seed);
    const faults = {
      start: ({ targets: [id] }: { targets: [string] }, { forUs }: { forUs: number }) => {
        this.#kills += 1;
        world.machine(id).kill();
        world.after(forUs, () => world.machine(id).boot());
      },
    };
    const sleep = (us: number) => world.sleep(us);
    [this.#system, this.#seed, this.#world] = [system, seed, world];
    // These three classes only use the few parts of a run that the world in memory has, too.
    const interruptions = new Interruptions(world as never, faults as never);
    this.#workers = new WorkerHolds(world as never, sleep);
    this.#startUps = hasStartUp
      ? new StartUps({ world, scenario } as never, { sleep, interruptions } as never)
      : undefined;
    this.#interruptions = interruptions;
    this.#clients = new MemoryClients(world, interruptions, system);
    world.programs.accesses.subscribe((access) => {
      if (access.task !== world.programs.accesses.background || publishes(access))
        this.#activeUs = world.nowUs;
    });
  }

  get entries(): ReadonlyMap<string, string> {
    return new Map(this.#world.machines.map(({ id, entry }) => [id, entry]));
  }

  start(lateUs = 0): Promise<void> {
    const world = this.#world;
    return this.#guarded(async () => {
      if (this.#startUps === undefined) {
        // The replicas of an ordinary run do not start at the same instant.
        for (const machine of world.serverMachines) {
          machine.boot();
          do await world.sleep(10_000);
          while (machine.listened.length === 0);
        }
        await this.#logIn();
      }
      this.startUs = world.nowUs;
      await this.#settle(warmUpUs - world.nowUs);
      this.startWriters = world.programs.accesses.log.flatMap(({ task, host, writes }) =>
        task.operation === undefined && writes.length > 0 ? world.machine(host).entry : [],
      );
      await world.sleep(lateUs);
      this.#save();
      this.#cookies.first = this.#cookies.saved;
    });
  }

  advance(rounds: readonly Round[]): Promise<void> {
    return this.#guarded(async () => {
      for (const round of rounds) {
        const nextUs = this.#world.nowUs + (round[0]!.restUs ?? roundUs);
        this.#earlier = [...this.#earlier, ...(await this.#together(round))];
        await this.#settle(nextUs - this.#world.nowUs);
        this.#interruptions.clear();
      }
      this.#save();
    });
  }

  undo(to: 'saved' | 'first'): boolean {
    if (this.#hasNewSessions) return false;
    this.#world.stores.undo(to);
    this.#clients.cookies = this.#cookies[to];
    if (to === 'first') this.#earlier = [];
    this.#save();
    return true;
  }

  sleep(us: number): Promise<void> {
    return this.#guarded(() => this.#world.sleep(us));
  }

  observe(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    const { kind, round } = experiment;
    return this.#guarded(async () => {
      if (kind === 'start-up') return this.#observeStartUp(experiment, inTurn);
      const seen = await this.#record(experiment, inTurn, () => {
        if (meetsWorker(experiment) && !inTurn?.awaitsBackground) return this.#meetWorker(experiment, inTurn);
        return inTurn ? this.#inTurn(experiment, inTurn) : this.#together(round);
      });
      return kind === 'burst' ? { ...seen, interchangeable: uuidsOf(round) } : seen;
    });
  }

  retry(move: ClientMove, waitsUs: readonly number[], settleUs: number): Promise<Retried> {
    return this.#guarded(async () => {
      let waitedUs = 0;
      let call!: Call;
      for (const us of waitsUs) {
        await this.#world.sleep(us);
        waitedUs += us;
        call = await this.#sendAsSaved(move);
        if (us > 0 && answerOf(call.operation) === 'rejected' && (await this.#clients.logIn(move.client))) {
          [this.#hasNewSessions, this.#cookies.saved] = [true, this.#clients.cookies];
          call = await this.#clients.send(move);
        }
        if (!isUnserved(call)) break;
      }
      await this.#settle(isUnserved(call) ? 0 : settleUs);
      this.#interruptions.clear();
      const { reads = [], writes = [] } = call.footprint.at(-1) ?? {};
      const lifetimesUs = [...reads, ...writes].map((place) => this.#world.stores.lifetimeUsOf(place));
      return { call, waitedUs, mayExpire: lifetimesUs.some((us) => us > 0 && Number.isFinite(us)) };
    });
  }

  sendAt(atUs: number, round: Round, settleUs: number): Promise<Call[]> {
    return this.#guarded(async () => {
      await this.#world.sleep(atUs - this.#world.nowUs);
      this.#clients.cookies = this.#cookies.saved;
      const calls = await this.#together(round);
      await this.#settle(settleUs);
      return calls;
    });
  }

  async close(): Promise<Outcome> {
    const { events, nowUs, boots } = this.#world;
    const check = 'no-uncaught-error';
    const cause = { name: 'uncaught error', severity: 'error' } as const;
    return {
      seed: this.#seed,
      verdict: this.#crash ? 'failed' : 'passed',
      violations: this.#crash ? [{ check, message: this.#crash.message, atUs: nowUs, about: {}, cause }] : [],
      reasons: [],
      ...{ fingerprint: '', events, virtualUs: nowUs, wallMs: 0, processes: boots, sometimes: {} },
      faults: this.#kills > 0 ? { kill: this.#kills } : {},
      messages: { sent: 0, delivered: 0, lost: 0, duplicated: 0 },
      operations: { invoked: 0, ok: 0, fail: 0, info: 0, overlapping: 0 },
    };
  }

  async #guarded<T>(task: () => Promise<T>): Promise<T> {
    try {
      return await this.#world.during(task());
    } catch (error) {
      if (!(error instanceof Crashed)) throw error;
      this.#crash = error;
      throw new WorldEnded(await this.close());
    }
  }

  async #logIn(): Promise<void> {
    for (const client of clientIds(this.#system.scenario.workload.clients)) await this.#clients.logIn(client);
    this.#cookies.saved = this.#clients.cookies;
  }

  #save(): void {
    this.#world.stores.save();
    this.#cookies.saved = this.#clients.cookies;
  }

  async #record(
    { probes, settleUs }: Experiment,
    inTurn: InTurn | undefined,
    play: () => Promise<Observed['calls']>,
  ): Promise<Observed> {
    const world = this.#world;
    const [{ log }, fromUs] = [world.programs.accesses, world.nowUs];
    log.length = 0;
    this.#clients.slownessUs = slownessUs * (inTurn?.repetition ?? 0);
    const played = await play();
    await this.#settle(settleUs);
    const calls = played.map(
      (call) => call && { ...call, fault: this.#interruptions.faultOf(call.operation.id) },
    );
    this.#interruptions.clear();
    const answers = await this.#probe(probes);
    this.#clients.slownessUs = 0;
    return {
      calls,
      probes: answers,
      changes: world.stores.changes(),
      background: log.filter(({ task }) => task.operation === undefined),
      earlier: this.#earlier,
      periodUs: [fromUs, world.nowUs],
    };
  }

  async #observeStartUp(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    const { round, probes } = experiment;
    const startUps = this.#startUps!;
    const seen = await this.#record({ ...experiment, probes: [] }, inTurn, () =>
      inTurn
        ? this.#inTurn(experiment, inTurn, (move) => startUps.start(move))
        : startUps.startTogether(round),
    );
    await startUps.finish();
    await this.#logIn();
    const answers = await this.#probe(probes);
    return {
      ...seen,
      interchangeable: round.map(({ client }) => client),
      probes: answers.map((call) => ({ ...call, operation: { ...call.operation, output: undefined } })),
    };
  }

  async #meetWorker({ round, places, steps }: WorkerExperiment, inTurn?: InTurn): Promise<Observed['calls']> {
    const [workers, meeting] = [this.#workers, round[1]!];
    const meet = async (): Promise<Call> => {
      if (steps !== undefined) return workers.after(steps, places, () => this.#sendAsSaved(meeting));
      if (meeting.delayUs) workers.release();
      await this.#world.sleep(meeting.delayUs ?? 0);
      const running = this.#sendAsSaved(meeting);
      await this.#interruptions.awaited;
      workers.release();
      return running;
    };
    await workers.keepAway(places, []);
    const calls: (Call | undefined)[] = [undefined, undefined];
    for (const index of inTurn?.order ?? [0, 1])
      calls[index] = await (index === 1 && !inTurn ? meet() : this.#sendAsSaved(unscheduled(round[index]!)));
    workers.release();
    return calls;
  }

  async #together(round: Round): Promise<Call[]> {
    const [startUs, { cookies }] = [this.#world.nowUs, this.#clients];
    const running: Promise<Call>[] = [];
    for (const move of round) {
      if (running.length > 0) {
        await this.#world.sleep(Math.max(1, startUs + (move.delayUs ?? 0) - this.#world.nowUs));
        await this.#interruptions.awaited;
        this.#clients.cookies = cookies;
      }
      running.push(this.#clients.send(move, round.length > 2 ? round.length : 1));
    }
    return Promise.all(running);
  }

  async #inTurn(
    { round, settleUs }: Experiment,
    { order, awaitsBackground }: InTurn,
    send = (move: ClientMove) => this.#sendAsSaved(move),
  ): Promise<Observed['calls']> {
    const calls: (Call | undefined)[] = round.map(() => undefined);
    for (const index of order) {
      if (index !== order[0]) await this.#settle(awaitsBackground ? settleUs : 0);
      calls[index] = await send(unscheduled(round[index]!));
    }
    return calls;
  }

  /** A read that may be stale waits for that long. If it names its replica, it is also repeated meanwhile. */
  async #probe(probes: Round): Promise<Call[]> {
    const world = this.#world;
    const staleUsOf = ({ f }: ClientMove) =>
      this.#system.support.requests.find(({ name }) => name === f)?.staleUs ?? 0;
    const meanwhile = distinctBy(probes.filter(replicaOf).filter(staleUsOf), (probe) =>
      withValues(probe, { label: '' }),
    ).flatMap((probe) =>
      Array.from({ length: readsWhileStale }, (_, at) => ({
        probe: duplicateOf(probe, `k${at}`),
        afterUs: Math.floor((staleUsOf(probe) * (at + 1)) / (readsWhileStale + 1)),
      })),
    );
    const all = [...probes.map((probe) => ({ probe, afterUs: staleUsOf(probe) })), ...meanwhile];
    const [fromUs, calls] = [world.nowUs, new Map<ClientMove, Call>()];
    for (const { probe, afterUs } of all.sort((left, right) => left.afterUs - right.afterUs)) {
      await world.sleep(fromUs + afterUs - world.nowUs);
      calls.set(probe, await this.#sendAsSaved(probe));
    }
    if (probes.length > 0) await this.#settle(0);
    return probes.map((probe) => calls.get(probe)!);
  }

  #sendAsSaved(move: ClientMove): Promise<Call> {
    this.#clients.cookies = this.#cookies.saved;
    return this.#clients.send(move);
  }

  async #settle(us: number): Promise<void> {
    const world = this.#world;
    await world.sleep(Math.max(us, quietUs));
    const endUs = world.nowUs + busyUsMax;
    while (world.nowUs < Math.min(this.#activeUs + quietUs, endUs)) await world.sleep(quietUs);
  }
}
