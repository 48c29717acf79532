/** The run of `skerry try`: the clients sign in as in any other run, and the first of them sends each request once. */

import type { ProgramClient } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import type { ActiveDriver, DriverContext } from '../../sim/engine/run/driver.ts';
import { Clients } from '../../sim/engine/run/drivers/clients.ts';
import type { SetUpFailure, WorkloadContext } from '../../sim/engine/scenario/catalogue/workload.ts';
import { workloadOf } from '../../sim/engine/scenario/notation/workload-model.ts';
import type { Machine } from '../../sim/engine/world/machines/machine.ts';
import { firstTargetOf } from '../../sim/http/requests/notation.ts';
import { type Flow, planRequests, type RequestTemplate } from '../../sim/http/requests/plan.ts';
import type { Bindings, Note } from '../../sim/http/workload/memory.ts';
import { isSuccess, User } from '../../sim/http/workload/user.ts';
import { lasting } from '../../sim/http/workload/variables.ts';
import type { TryPlan } from './plan.ts';

/** A request whose turn has come. */
export interface Attempt {
  readonly request: RequestTemplate;
  /** The id of its operation. */
  readonly label: string;
  readonly fromUs: number;
  /** The variable for whose sake it is sent, if it was not asked for. */
  readonly neededFor: string | undefined;
  /** The variables that nothing has captured, so that it was not sent. */
  readonly lacks: readonly string[];
  /** Undefined if it was not sent. */
  note(): Note | undefined;
  error?: unknown;
  captured?: Readonly<Record<string, unknown>> | undefined;
}

const startMs = 60_000;
const pollMs = 100;
/** A program that listens may still be connecting to its database, or about to fail. */
const settleMs = 1_000;
/** How long the programs get to finish what a request has left running. */
const pauseMs = 200;
/** A program that has been started this often without listening is not going to start. */
const bootsMax = 4;

export class Sending {
  readonly attempts: Attempt[] = [];
  readonly programs: readonly Machine[];
  /** Undefined until a program listens, unless the scenario names it. */
  target: string | undefined;
  /** When the set-up began. */
  startedUs: number | undefined;
  /** How many of the entries have had their turn. */
  begun = 0;
  readonly #run: DriverContext;
  readonly #plan: TryPlan;
  readonly #clients: Clients;

  constructor(run: DriverContext, plan: TryPlan) {
    const { scenario, world } = run;
    [this.#run, this.#plan, this.target] = [run, plan, firstTargetOf(plan.settings)];
    this.programs = world.serverMachines.filter(({ entry }) => scenario.machines[entry]?.kind === 'program');
    const setUp = (context: WorkloadContext, host: Host<never>) => this.#setUp(context, host);
    this.#clients = new Clients({ ...run, workload: { ...run.workload, setUp } });
  }

  drive(): ActiveDriver {
    const clients = this.#clients;
    return {
      boot: clients.afterSetUp(() => clients.on('c1', (host) => this.#sendAll(host))),
      report: () => ({ setUpFailure: clients.setUpFailure }),
    };
  }

  async #setUp(context: WorkloadContext, host: Host<never>): Promise<SetUpFailure | undefined> {
    const { scenario, catalogue } = this.#run;
    const failure = this.startedUs === undefined ? await this.#awaitStart(host) : undefined;
    if (failure !== undefined) return failure;
    const settings = { ...scenario.workload.settings, target: this.target };
    return workloadOf({ ...scenario.workload, settings }, catalogue).setUp?.(context, host);
  }

  /** Waits until a program can be reached. Without a target, the first one that can becomes the target. */
  async #awaitStart({ clock }: Host<never>): Promise<SetUpFailure | undefined> {
    const open = ({ listened }: Machine) => listened.find(({ address }) => address === undefined);
    const named = this.programs.filter(({ entry }) => entry === new URL(this.target ?? 'about:').hostname);
    const awaited = named.length > 0 ? named : this.programs;
    const hopeless = () => awaited.find((machine) => machine.boots >= bootsMax && !open(machine));
    while (!awaited.some(open) && !hopeless() && clock.elapsed() < startMs) await clock.sleep(pollMs);
    if (awaited.some(open)) await clock.sleep(settleMs);
    const server = awaited.find(open);
    if (server === undefined) {
      const { entry } = hopeless() ?? awaited[0] ?? { entry: undefined };
      return entry === undefined
        ? { path: ['machines'], message: 'no machine runs a program' }
        : { path: ['machines', entry], message: `${entry} does not accept requests` };
    }
    this.target ??= `http://${server.entry}:${open(server)!.port}`;
    this.startedUs = this.#run.world.nowUs;
    return undefined;
  }

  /** As in a flow, a variable keeps its value from one request to the next. */
  async #sendAll(host: Host<never>): Promise<void> {
    const { settings, names, listed } = this.#plan;
    const plan = planRequests({ ...settings, target: this.target! });
    const context = this.#clients.context as WorkloadContext<ProgramClient>;
    const user = new User(context, host, { plan, recordsResponses: true, hasModel: false });
    const flowOf = (name: string) => plan.flows[Object.keys(settings.requests!).indexOf(name)]!;
    let bindings: Bindings = {};
    for (const name of names) {
      this.begun += 1;
      bindings = await this.#send(user, flowOf(name).steps, bindings, listed.map(flowOf));
    }
    this.#run.end();
  }

  /**
   * Sends steps until one fails, each after the requests that capture its variables. Returns the values of the variables.
   * @param producers the flows that may be sent for that purpose
   */
  async #send(
    user: User,
    steps: Flow['steps'],
    given: Bindings,
    producers: readonly Flow[],
    neededFor?: string,
  ): Promise<Bindings> {
    const { host, memory, variables } = user;
    let bindings = given;
    for (const request of steps) {
      const isMissing = (name: string) => !variables.canBind({ ...request, variables: [name] }, host.id);
      for (const name of request.variables)
        for (const [flow, needed] of capturing(name, producers)) {
          const others = producers.filter((other) => other !== flow);
          if (isMissing(name) && !this.attempts.some((earlier) => earlier.request === needed.at(-1)))
            await this.#send(user, needed, {}, others, name);
        }
      const label = `${host.id}.try${this.attempts.length + 1}`;
      const attempt: Attempt = {
        ...{ request, label, neededFor, fromUs: this.#run.world.nowUs },
        lacks: request.variables.filter(isMissing),
        note: () => memory.notes.get(label),
      };
      this.attempts.push(attempt);
      const sent = await user.perform(request, bindings, {
        f: request.name,
        value: { label },
        isUndisturbed: true,
      });
      const captured = Object.entries(sent?.bindings ?? {}).filter(([name]) => name in request.capture);
      [attempt.error, attempt.captured] = [sent?.error, memory.valuesOf(Object.fromEntries(captured))];
      await host.clock.sleep(pauseMs);
      bindings = lasting({ ...bindings, ...sent?.bindings });
      if (!isSuccess(sent?.response)) break;
    }
    return bindings;
  }
}

/** The flows that capture a variable, each with its steps up to that capture. Writes come first, since a read may find nothing yet. */
const capturing = (name: string, flows: readonly Flow[]) =>
  flows
    .map(
      (flow) =>
        [flow, flow.steps.slice(0, flow.steps.findIndex(({ capture }) => name in capture) + 1)] as const,
    )
    .filter(([, steps]) => steps.length > 0)
    .sort(([, left], [, right]) => Number(left.at(-1)!.isRead) - Number(right.at(-1)!.isRead));
