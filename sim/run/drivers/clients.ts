/** What the clients do: the set-up of a workload, and then its program, the operations of a script, or what a conductor asks for. */
import type { AnyProgram, Host, HostId } from '../../../protocols/host.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import type { Call } from '../../check/index.ts';
import { type Catalogue, entryOf } from '../../scenario/catalogue.ts';
import type { Reader, SetUpFailure, Workload, WorkloadContext } from '../../scenario/content.ts';
import { clientIds } from '../../scenario/hosts.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/index.ts';
import { ownModel } from '../../scenario/serial.ts';
import { planRequests } from '../../http/requests/plan.ts';
import { hasSetUp } from '../../scenario/workload-model.ts';
import type { Faults } from '../../world/faults/faults.ts';
import { alarm } from '../../world/host.ts';
import type { Incarnation } from '../../world/incarnation.ts';
import type { World } from '../../world/world.ts';
import type { Recorder } from '../recorder.ts';
import { Rounds } from '../serial/rounds.ts';

/** Tells the clients what to do after the set-up, in place of their program. The run ends when it resolves. */
export type Conductor = (clients: Clients) => Promise<void>;

interface ClientsOptions {
  readonly scenario: Scenario;
  readonly catalogue: Catalogue;
  readonly protocol: Protocol;
  readonly servers: readonly HostId[];
  readonly recorder: Recorder;
  readonly conductor: Conductor | undefined;
  /** Is called only after the world was created. */
  readonly run: () => { readonly world: World; readonly faults: Faults };
}

export const slowSetUp: SetUpFailure = {
  path: ['duration'],
  message: 'the programs need the whole safety phase to start and to be set up',
  hint: 'write a longer duration',
};

export class Clients {
  readonly workload: Workload;
  readonly context: WorkloadContext;
  /** The program of each client. */
  readonly program: AnyProgram;
  /** Why the workload cannot begin, or has not yet. */
  setUpFailure: SetUpFailure | undefined;
  /** With `model: self`: the reads of the final state, once they have all ended. */
  finalReads: readonly Call[] | undefined;
  /** How clients read back at the end of the run. */
  readonly readers = new Map<Incarnation, Reader>();
  readonly #options: ClientsOptions;
  readonly #hosts = new Map<HostId, Host<never>>();
  #rounds: Rounds | undefined;
  /** Operations per second, of all clients together. */
  rate: number;

  /** @throws TypeError if the protocol does not support the workload, or the workload does not support scripts */
  constructor(options: ClientsOptions) {
    const { scenario, catalogue, conductor } = options;
    this.#options = options;
    this.rate = scenario.workload.rate;
    this.workload = entryOf('workload', catalogue.workloads, scenario.workload.type);
    this.context = this.#createContext();
    const main = conductor === undefined ? this.#mainProgram() : () => {};
    const waits = hasSetUp(scenario.workload) || conductor !== undefined;
    this.program = waits ? this.#afterSetUp(main) : main;
    this.setUpFailure = waits ? slowSetUp : undefined;
  }

  get world(): World {
    return this.#options.run().world;
  }

  /** Runs a task on the machine of a client, at the given time or at once. Never settles if the client is killed before. */
  async on<T>(client: HostId, task: (host: Host<never>) => T | Promise<T>, atUs = 0): Promise<T> {
    const { world } = this;
    await alarm(world.machine(client).incarnation!, Math.max(0, atUs - world.nowUs));
    return task(this.#hosts.get(client)!);
  }

  #mainProgram(): AnyProgram {
    const { workload, context } = this;
    const { script } = this.#options.scenario.workload;
    if (script === undefined) return workload.program(context);
    if (workload.performer === undefined)
      throw new TypeError(`workload "${workload.name}" does not support scripts`);
    return (host: Host<never>) => {
      const { world } = this;
      const isFirstAfterSetUp = this.#hosts.has(host.id) && world.machine(host.id).boots === 1;
      return runScript(
        script,
        host,
        workload.performer!(context, host),
        world,
        isFirstAfterSetUp ? 0 : world.nowUs,
      );
    };
  }

  #afterSetUp(main: AnyProgram): AnyProgram {
    return (host: Host<never>) => {
      this.#hosts.set(host.id, host);
      if (this.setUpFailure === undefined) return main(host);
      if (this.#hosts.size < this.context.clients) return undefined;
      return this.#setUp().then(async (failure) => {
        this.setUpFailure = failure;
        if (failure === undefined) await this.#begin(main);
        else this.world.loop.stop();
      });
    };
  }

  async #begin(main: AnyProgram): Promise<void> {
    const { conductor, run } = this.#options;
    run().faults.areHeld = false;
    if (conductor === undefined) {
      for (const client of this.#hosts.keys()) void this.on(client, main);
      return;
    }
    await conductor(this);
    this.world.loop.stop();
  }

  async #setUp(): Promise<SetUpFailure | undefined> {
    const { workload, context } = this;
    const { scenario, recorder } = this.#options;
    for (const client of hasSetUp(scenario.workload) ? clientIds(context.clients) : []) {
      const failure = await this.on(client, (host) => workload.setUp?.(context, host));
      if (failure !== undefined) return failure;
    }
    if (this.world.nowUs >= scenario.durationUs) return slowSetUp;
    if (context.nextRound !== undefined) {
      const unknownWrites = () =>
        recorder
          .history()
          .filter((operation) => operation.type === 'info' && operation.return !== null)
          .filter((operation) => workload.traitsOf?.(context, operation).isRead !== true).length;
      this.#rounds = new Rounds(scenario, this.world, unknownWrites);
    }
    return undefined;
  }

  #createContext(): WorkloadContext {
    const { scenario, protocol, servers, recorder, conductor } = this.#options;
    const { clients, keys, options, model, script } = scenario.workload;
    const { needs, takesRequests = false } = this.workload;
    const connect = needs.of(protocol);
    if (connect === undefined) throw new TypeError(`${protocol.name} has no ${needs.name} client`);
    const hasRounds = model === ownModel && script === undefined && conductor === undefined;
    const nextRound = ({ id }: Host<never>) => this.#rounds!.next(id);
    const shared = new Map<unknown, unknown>();
    const thinkUs = () => (hasRounds ? 0 : Math.round((1_000_000 * clients) / this.rate));
    let values = 0;
    return {
      servers,
      clients,
      get thinkUs() {
        return thinkUs();
      },
      keys: Array.from({ length: keys }, (_, index) => keyName(index)),
      ...(takesRequests && { requests: planRequests(scenario.workload) }),
      options,
      isOwnModel: model === ownModel,
      isSerial: conductor !== undefined,
      ...(hasRounds && { nextRound }),
      connect: (host: Host<never>) => connect(host, servers, scenario.options as never),
      session(host) {
        const session = recorder.session(host);
        // The workloads of protocols know nothing of rounds.
        if (!hasRounds || takesRequests) return session;
        return { operate: (question, run) => nextRound(host).then(() => session.operate(question, run)) };
      },
      shared<T>(create: () => T) {
        if (!shared.has(create)) shared.set(create, create());
        return shared.get(create) as T;
      },
      offerReader: ({ id }, reader) => {
        const { incarnation } = this.world.machine(id);
        if (incarnation !== undefined) this.readers.set(incarnation, reader);
      },
      fresh: () => {
        values += 1;
        return values;
      },
      elapsedMs: () => this.world.nowUs / 1000,
    };
  }
}

/** Performs the operations of one client, each at its time or after the previous one has ended. */
async function runScript(
  script: readonly ScriptedOperation[],
  { id }: Host<never>,
  perform: ReturnType<NonNullable<Workload['performer']>>,
  world: World,
  bootedUs: number,
): Promise<void> {
  const { incarnation } = world.machine(id);
  for (const { client, atUs, ...question } of script) {
    // Operations that were due while the client was down are skipped. Those that were due during the set-up are late.
    if (client !== id || atUs < bootedUs) continue;
    // In the time of the run, since the clock of the client may be wrong.
    if (atUs > world.nowUs) await alarm(incarnation!, atUs - world.nowUs);
    await perform(question);
  }
}

/** a, b, … z, k27, k28 … */
function keyName(index: number): string {
  return index < 26 ? String.fromCharCode(97 + index) : `k${index + 1}`;
}
