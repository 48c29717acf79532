/**
 * Runs a workload against a protocol on real sockets, timers and files, and checks it like a scenario. All hosts are in
 * this process.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { AnyProgram, Host, HostId } from '../../protocols/host.ts';
import { type NodeHost, nodeHost } from '../../protocols/node-host.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { combined } from '../../sim/check/verdict.ts';
import {
  type Check,
  epochUs,
  type FinishedRun,
  type HistoryEvent,
  historyOf,
  inOrder,
  type Observation,
  type Protocol,
  roleOf,
  type Verdict,
  type Violation,
  type WorkloadContext,
} from '../../sim/engine/index.ts';
import { unrecordedProgram } from '../../sim/engine/run/drivers/generators.ts';
import { FactWatch } from '../../sim/engine/run/judging/fact-watch.ts';
import { lackOf } from '../../sim/engine/scenario/catalogue/facts.ts';
import { Load } from '../../sim/sweep/real/load.ts';
import { optionValues } from '../../sim/sweep/real/protocol.ts';
import { idsOf } from '../cli/cluster.ts';
import { freePorts } from '../contract/node.ts';
import { startPacedClock } from '../contract/paced-clock.ts';
import { RealReports } from './real-facts.ts';

export interface Plan {
  readonly protocol: string;
  /** The number of hosts in the first role. Default: as the protocol says, like for the other roles. */
  readonly servers?: number;
  readonly options?: readonly string[];
  readonly workload: string;
  readonly workloadOptions?: readonly string[];
  /** Names, each followed by its options: `converges fields=entries`. */
  readonly checks: readonly string[];
  readonly operations: number;
  readonly clients?: number;
  readonly keys?: number;
  readonly rate?: number;
  /** A server that crashes after a third of the operations, and is restarted `awayOperations` later. */
  readonly killed?: HostId;
  /** Default: 8. */
  readonly awayOperations?: number;
}

export interface Result {
  readonly verdict: Verdict;
  readonly history: ReturnType<typeof historyOf>;
  /** The sometimes assertions that were satisfied. */
  readonly came: readonly string[];
}

const timeoutMs = 30_000;

export async function play(plan: Plan): Promise<Result> {
  onTestFinished(startPacedClock().stop);
  const folder = await mkdtemp(join(tmpdir(), 'skerry-real-'));
  const hosts = await RealHosts.boot(plan, folder);
  try {
    return await hosts.run();
  } finally {
    await hosts.tearDown();
    await rm(folder, { recursive: true, force: true });
  }
}

class RealHosts {
  readonly #plan: Plan;
  readonly #folder: string;
  readonly #protocol: Protocol;
  readonly #addresses: Readonly<Record<HostId, string>>;
  readonly #nodes = new Map<HostId, { node: NodeHost; reports: RealReports; boots: number; up: boolean }>();
  readonly #uncaught: unknown[] = [];
  readonly #judges: Judges;

  private constructor(plan: Plan, folder: string, addresses: Record<HostId, string>) {
    this.#plan = plan;
    this.#folder = folder;
    this.#protocol = catalogue.protocols.get(plan.protocol)!;
    this.#addresses = addresses;
    this.#judges = new Judges(plan.checks);
  }

  static async boot(plan: Plan, folder: string): Promise<RealHosts> {
    const protocol = catalogue.protocols.get(plan.protocol)!;
    const [first] = Object.values(protocol.roles);
    const ids = idsOf(protocol, plan.servers ?? first!.count);
    const ports = await freePorts(ids.length);
    const addresses = Object.fromEntries(ids.map((id, index) => [id, `127.0.0.1:${ports[index]}`]));
    const hosts = new RealHosts(plan, folder, addresses);
    await Promise.all(ids.map((id) => hosts.#start(id, hosts.#serverProgram(id))));
    return hosts;
  }

  async run(): Promise<Result> {
    const { operations, killed, awayOperations = 8, workload: name, clients = 4 } = this.#plan;
    const events: HistoryEvent[] = [];
    const disturbances: Promise<unknown>[] = [];
    let ended = 0;
    const load = new Load({
      operations,
      durationMs: undefined,
      signal: new AbortController().signal,
      onEvent: (event) => {
        events.push(event);
        if (event.type === 'invoke' || killed === undefined) return;
        ended += 1;
        const third = Math.floor(operations / 3);
        if (ended === third) disturbances.push(this.#kill(killed));
        if (ended !== third + awayOperations) return;
        disturbances.push(disturbances[0]!.then(() => this.#start(killed, this.#serverProgram(killed))));
      },
    });
    const watching = this.#watch();
    const workload = catalogue.workloads.get(name)!;
    const program = unrecordedProgram(workload, this.#context(load));
    const ids = Array.from({ length: clients }, (_, index) => `c${index + 1}`);
    const programs = await Promise.all(ids.map((id) => this.#start(id, program)));
    const end = await load.run(programs.map(({ done }) => done));
    await Promise.all(disturbances);
    const history = historyOf(events);
    const untilMs = performance.now() + timeoutMs;
    const model = workload.model === undefined ? undefined : catalogue.models.get(workload.model);
    // Give *eventually* invariants time to be satisfied.
    while (!this.#judges.isSettled && performance.now() < untilMs) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    const verdict = this.#judges.judge({ history, faultTimeline: {}, model, recoveryUs: undefined });
    watching.stop();
    if (end === 'stalled') throw new Error('the clients were given up');
    if (this.#uncaught.length > 0) throw this.#uncaught[0];
    return { verdict, history, came: this.#judges.came() };
  }

  async tearDown(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map(({ node }) => node.kill()));
  }

  /** Observes all hosts in every turn of the event loop, so that causes are seen before their effects. */
  #watch(): { stop(): void } {
    let isOver = false;
    const look = () => {
      if (isOver) return;
      for (const id of this.#nodes.keys()) this.#observe(id);
      setImmediate(look);
    };
    look();
    return {
      stop: () => {
        isOver = true;
      },
    };
  }

  #observe(host: HostId): void {
    const { node, reports, boots, up } = this.#nodes.get(host)!;
    const view = up ? node.view() : {};
    const state = Object.keys(view).length === 0 ? undefined : view;
    // Relative to the epoch of simulations.
    const atUs = Math.round((performance.timeOrigin + performance.now()) * 1000) - epochUs;
    this.#judges.observe({ seq: 0, atUs, host, incarnation: boots, up, state }, up ? reports : undefined);
  }

  #context(load: Load): WorkloadContext {
    const {
      workload: name,
      workloadOptions = [],
      options = [],
      clients = 4,
      keys = 2,
      rate = 1000,
    } = this.#plan;
    const servers = inOrder(this.#protocol, Object.keys(this.#addresses));
    const workload = catalogue.workloads.get(name)!;
    const values = valuesOf(options, this.#protocol.options);
    return {
      servers,
      clients,
      thinkUs: Math.round((1_000_000 * clients) / rate),
      keys: Array.from({ length: keys }, (_, index) => `k${index + 1}`),
      options: valuesOf(workloadOptions, workload.options),
      connect: (host) => workload.needs.of(this.#protocol)!(host, servers, values as never),
      session: (host) => load.session(host),
      elapsedMs: () => load.figures().loadMs,
    };
  }

  #serverProgram(id: HostId): AnyProgram {
    const values = valuesOf(this.#plan.options ?? [], this.#protocol.options);
    return roleOf(this.#protocol, id)!.role.program(values as never);
  }

  async #start(id: HostId, program: AnyProgram): Promise<{ done: Promise<void> }> {
    const address = this.#addresses[id];
    const listen =
      address === undefined ? {} : { listen: { host: '127.0.0.1', port: Number(address.split(':')[1]) } };
    const node = await withRetries(() =>
      nodeHost({
        id,
        peers: this.#addresses,
        peerIds: inOrder(this.#protocol, Object.keys(this.#addresses)),
        folder: join(this.#folder, id),
        limits: { backoffMsMin: 5, backoffMsMax: 50, flushMsMax: 200 },
        onUncaught: (error) => void this.#uncaught.push(error),
        ...listen,
      }),
    );
    const reports = new RealReports();
    this.#nodes.set(id, { node, reports, boots: (this.#nodes.get(id)?.boots ?? 0) + 1, up: true });
    return { done: node.run((host: Host<never>) => program(reports.listeningTo(host))) };
  }

  async #kill(id: HostId): Promise<void> {
    const life = this.#nodes.get(id)!;
    // Its last messages may have been sent, so the state behind them must be seen: for example a vote.
    this.#observe(id);
    life.up = false;
    await life.node.kill();
  }
}

/** Evaluates the checks of a scenario. */
class Judges {
  readonly #checks: readonly Check[];
  readonly #always: { observe(observation: Observation): Violation | undefined }[] = [];
  readonly #finally: { observe(observation: Observation): void; judge(): Verdict }[] = [];
  readonly #sometimes = new Map<string, { observe(observation: Observation): boolean }>();
  readonly #facts = new FactWatch();
  readonly #came = new Set<string>();
  readonly #violations: Violation[] = [];

  constructor(names: readonly string[]) {
    this.#checks = names.map((name) => catalogue.checks.get(name.split(' ')[0]!)!);
    for (const [at, check] of this.#checks.entries()) {
      const options = valuesOf(names[at]!.split(' ').slice(1), check.options ?? {});
      if (check.kind === 'always') this.#always.push(this.#fed(check, check.start(options)));
      else if (check.kind === 'finally') this.#finally.push(this.#fed(check, check.start(options)));
      else if (check.kind === 'sometimes')
        this.#sometimes.set(check.name, this.#fed(check, check.start(options)));
    }
  }

  /** Lets a check of a contract observe facts instead of the exposed state. */
  #fed<Fold extends { observe(observation: Observation): unknown }>({ facts }: Check, fold: Fold): Fold {
    if (facts === undefined) return fold;
    const source = this.#facts.sourceOf(facts.reader);
    return { ...fold, observe: () => source.observation && fold.observe(source.observation) };
  }

  /** Whether the verdict can no longer change. */
  get isSettled(): boolean {
    return this.#violations.length > 0 || this.#finally.every((fold) => fold.judge().verdict === 'passed');
  }

  observe(observation: Observation, reports: RealReports | undefined): void {
    this.#facts.read(reports, observation);
    for (const fold of this.#always) {
      const violation = fold.observe(observation);
      if (violation !== undefined) this.#violations.push(violation);
    }
    for (const fold of this.#finally) fold.observe(observation);
    for (const [name, fold] of this.#sometimes) {
      if (!this.#came.has(name) && fold.observe(observation)) this.#came.add(name);
    }
  }

  judge(run: FinishedRun): Verdict {
    if (this.#violations.length > 0) return { verdict: 'failed', violations: this.#violations };
    const idle = this.#checks.find(({ facts }) => facts && lackOf(facts, this.#facts.reported));
    if (idle !== undefined) throw new Error(`${idle.name} has not got its facts`);
    const verdicts = this.#checks.map((check) =>
      check.kind === 'history'
        ? check.judge(run, valuesOf([], check.options ?? {}))
        : ({ verdict: 'passed' } as const),
    );
    return combined([...verdicts, ...this.#finally.map((fold) => fold.judge())]);
  }

  came(): string[] {
    return [...this.#came].sort();
  }
}

function valuesOf(words: readonly string[], table: Parameters<typeof optionValues>[1]) {
  const read = optionValues(words, table);
  if (!read.ok) throw new Error(read.message);
  return read.values;
}

/** The system may briefly use the port of a killed host for an outgoing connection. */
async function withRetries<T>(boot: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await boot();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || attempt === 50) throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
