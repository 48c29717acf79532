/** Runs a service, simulated and without faults, to find its port and to learn its requests. */

import type { Heartbeat } from '../../../sim/engine/kernel/heartbeat.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import { healthOf } from '../../../sim/engine/run/judging/unhealthy.ts';
import { faultFreeScenario } from '../../../sim/engine/scenario/fault-free.ts';
import { postgresPrimaries } from '../../../sim/engine/scenario/invariants.ts';
import { entriesOf, type Machines, type ProgramSpec } from '../../../sim/engine/scenario/machines/spec.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import { bodyText, type Outgoing } from '../../../sim/http/messages.ts';
import { asWritten } from '../../../sim/http/requests/local-steps.ts';
import type { RequestSettings } from '../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../sim/http/requests/routes.ts';
import { RouteFinder } from '../../../sim/http/routes/finder.ts';
import { providersIn } from '../../../sim/http/servers/openid.ts';
import { variablesIn } from '../../../sim/http/template.ts';
import { unguarded } from '../../../sim/sandbox/guards/guards.ts';
import { withGuards } from '../../../sim/sandbox/harness/guarded.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { type LaunchWorld, WorldEnded } from '../../races/lab/bench.ts';
import { DirectedWorld, launcherOf } from '../../races/lab/directed-world.ts';
import { testedSystem } from '../../races/run.ts';
import { steadyScenario } from '../../races/system.ts';
import { programAt } from '../../routes/programs.ts';
import { companionStartUs, failingCompanion } from '../draft/companions.ts';
import { type DraftMock, needsMock, type OutsideCalls, watchOutsideCalls } from '../draft/mocks.ts';
import { type Symptoms, watchSymptoms } from '../draft/symptoms.ts';
import type { StartResult } from '../draft/tried.ts';
import { forget, type ServiceKnowledge, type SignIn } from './knowledge.ts';
import { type GivenRequests, Learner } from './learner.ts';
import { Rehearsal } from './rehearsal.ts';
import {
  hasWorked,
  Interrupted,
  isUnauthorized,
  obstacleIn,
  type Reaction,
  type ServiceInspector,
} from './requests/reaction.ts';
import { ReadWatcher } from './requests/reads.ts';
import { TrialSession } from './requests/session.ts';
import {
  type Column,
  postgresColumns,
  spreadSequences,
  sqliteColumns,
  tableCount,
} from './requests/tables.ts';
import { isRequestTo } from './scenario/workload.ts';
import { SessionGate } from './sign-in/gate.ts';
import type { ProjectPasswords } from './sign-in/seeded-accounts.ts';
import { SignInSearch } from './sign-in/sign-in.ts';
import { WatchedService } from './watched-service.ts';

export interface TrialPlan extends GivenRequests {
  /** The URL to which the owner's scenario sends its requests. */
  readonly target: string | undefined;
  /** The programs that skerry has drafted. Nothing is learnt unless all of them start. */
  readonly drafted: readonly string[];
  /** What earlier trials of the same draft have learnt. */
  readonly knowledge: ServiceKnowledge;
  /** What the user's scenario says about signing in. */
  readonly signIn: SignIn;
  /** The variables that were learnt before. The owner's requests may use them. */
  readonly pools: NonNullable<RequestSettings['variables']>;
  /** The settings from the user's `workload` section that affect signing in and sending requests. */
  readonly settings: Pick<RequestSettings, 'variables'> & {
    readonly clients?: unknown;
    readonly timeout?: unknown;
  };
  readonly passwords: ProjectPasswords;
  /** A call to an outside host that is not among these ends the trial, so that it can get a mock. */
  readonly knownHosts: readonly string[] | undefined;
  /** When learning stops, in real milliseconds since 1970. */
  readonly deadlineMs: number;
}

export interface TrialResult extends StartResult {
  readonly outside?: OutsideCalls;
  /** The port of each other drafted program that listens. */
  readonly companionPorts?: Readonly<Record<string, number | undefined>>;
  /** The machines that have received a request. */
  readonly called?: readonly string[];
  /** The mocks that were added for this trial. */
  readonly mocks?: readonly DraftMock[];
  readonly knowledge?: ServiceKnowledge;
  /** Whether the requests that were learnt have run into a rate limit. */
  readonly isThrottled?: boolean;
  /** Whether the time ran out, or the user interrupted, before the trial was complete. */
  readonly isLate?: boolean;
}

export interface TrialProgress {
  readonly line: string;
  /** The title of the route that is being tried. */
  readonly route?: string;
  /** What has been found so far, in case the trial is stopped. */
  readonly checkpoint?: TrialResult;
}

const startUs = 60_000_000;
/** How long to wait after a service starts listening, since it may still be creating its tables or be about to restart. */
const settleUs = 1_000_000;
/** Each request that ends a run forces a restart. This many runs are allowed even if the time is up. */
const runsMin = 3;
const checkpointEveryMs = 250;

/** What a trial needs from its worker. */
export interface TrialHost {
  readonly heartbeat: Heartbeat;
  /** Loads the draft with another workload. Undefined if that is invalid. */
  load(workload: object): Promise<Loaded | undefined>;
  onProgress(progress: TrialProgress): void;
}

export class ServiceTrial {
  readonly #loaded: Loaded;
  readonly #plan: TrialPlan;
  readonly #host: TrialHost;
  readonly #outside: OutsideCalls = { missingFeatures: [], inRequests: [], active: [] };
  readonly #symptoms: Symptoms = { unreached: [] };
  readonly #called = new Set<string>();
  /** What the latest run has shown. */
  #found: { -readonly [Key in keyof TrialResult]: TrialResult[Key] } = {};
  /** The route that is being tried. */
  #route: string | undefined;
  /** Why the last run was abandoned. */
  #interruption: Interrupted['reason'] | undefined;
  #isSigningIn = false;
  /** The real time of the last checkpoint, and how many routes worked and how many requests had failed in the rehearsal then. */
  #checkpoint = { atMs: 0, working: 0, failed: 0 };

  constructor(loaded: Loaded, plan: TrialPlan, host: TrialHost) {
    this.#loaded = loaded;
    this.#plan = plan;
    this.#host = host;
  }

  async run(): Promise<TrialResult> {
    await this.#persist();
    const hasRequests = this.#found.port !== undefined && this.#plan.knowledge.requests.size > 0;
    if (hasRequests && this.#interruption !== 'mock') await this.#rehearse();
    return this.#result;
  }

  get #result(): TrialResult {
    const { knowledge } = this.#plan;
    return {
      ...this.#found,
      isLate: this.#interruption === 'time',
      called: [...this.#called],
      outside: this.#outside,
      symptoms: this.#symptoms,
      ...(this.#found.port !== undefined && {
        knowledge: this.#isSigningIn ? { ...knowledge, signIn: undefined } : knowledge,
      }),
    };
  }

  /** Starts the service again whenever a request has ended the run. */
  async #persist(): Promise<void> {
    const { knowledge, deadlineMs } = this.#plan;
    let lastRoute: string | undefined;
    for (let runs = 1; ; runs += 1) {
      await this.#withLauncher(this.#loaded, (launch) => this.#runOnce(launch));
      const { unsupported, failure } = this.#found;
      if (this.#route !== undefined && (unsupported ?? failure)) {
        if (lastRoute === this.#route) return;
        const detail = unsupported ? `it needs ${unsupported.capability}` : failure!;
        forget(knowledge, this.#route, { kind: unsupported ? 'unsupported' : 'error', detail });
      } else if (this.#interruption !== 'damage') return;
      else if (this.#route !== undefined && lastRoute === this.#route)
        forget(knowledge, this.#route, knowledge.obstacles.get(this.#route) ?? { kind: 'locks-out' });
      lastRoute = this.#route;
      if (runs >= runsMin && Date.now() > deadlineMs) {
        this.#interruption = 'time';
        return;
      }
    }
  }

  /** Performs a task that launches worlds, and notes whom the programs call in each. */
  #withLauncher(
    loaded: Loaded,
    task: (launch: LaunchWorld) => Promise<void>,
    watchEach?: (run: Run) => void,
  ): Promise<void> {
    const noteCalls = ({ world }: Run) => {
      watchOutsideCalls(world, this.#outside);
      world.programs.cleanUps.push(() => {
        for (const receiver of world.programs.accesses.receivers) this.#called.add(receiver);
      });
    };
    return withGuards((pump, hooks) => {
      const launch = launcherOf(loaded.catalogue, pump, hooks);
      return task((scenario, seed, driver, watch) =>
        launch(scenario, seed, driver, (run) => {
          for (const each of [noteCalls, watchEach, watch]) each?.(run);
        }),
      );
    }, this.#host.heartbeat);
  }

  async #rehearse(): Promise<void> {
    const { knowledge, settings } = this.#plan;
    const target = `http://${this.#found.entry}:${this.#found.port}`;
    // Do not end the run when a request needs something that is not simulated. The summary reports that, and the other requests still have
    // to be rehearsed.
    const tolerateLacks = ({ world }: Run) => {
      world.at(0, () => {
        world.programs.missingFeatures.onFailure = undefined;
      });
    };
    const rehearsal = new Rehearsal(knowledge, {
      onRequest: (id) => this.#turnTo(id, 'repeating'),
      withSystem: async ({ keys, headers, variables, setup, login, requests }, task) => {
        const loaded = await this.#host.load({
          ...{ model: 'self', target, keys, headers, clients: settings.clients, timeout: settings.timeout },
          variables: { ...variables, ...settings.variables },
          ...(setup.length > 0 && { setup: setup.map(asWritten) }),
          ...(login.length > 0 && { login: login.map(asWritten) }),
          requests: Object.fromEntries(
            Object.entries(requests).map(([name, steps]) => [name, steps.length > 1 ? steps : steps[0]]),
          ),
        });
        if (loaded === undefined) return;
        const scenario = steadyScenario(faultFreeScenario(loaded.scenario));
        await this.#withLauncher(
          loaded,
          (launch) => task(testedSystem(scenario, loaded.catalogue, { launch, announce() {} })),
          tolerateLacks,
        );
      },
    });
    await rehearsal.run();
    this.#found.isThrottled = rehearsal.isThrottled;
  }

  async #runOnce(launch: LaunchWorld): Promise<void> {
    const { scenario } = this.#loaded;
    const { knowledge, drafted, target = '' } = this.#plan;
    const finder = new RouteFinder();
    let [candidates, watcher]: [Machine[], ReadWatcher?] = [[]];
    [this.#found, this.#route, this.#interruption] = [{}, undefined, undefined];
    this.#host.onProgress({ line: 'starting the service' });
    const directed = new DirectedWorld({ launch, scenario: faultFreeScenario(scenario) }, '1', {
      usesWorkload: false,
      isJudged: false,
      watch: ({ world }) => {
        candidates = programsBehind(target, scenario.machines).map(
          (name) => world.serverMachines.find(({ entry }) => entry === name)!,
        );
        watcher = new ReadWatcher(candidates.map(({ id }) => id));
        world.programs.inspectors.push(watcher, finder);
        watchSymptoms(world, this.#symptoms);
      },
    });
    let defect: unknown;
    try {
      await directed.guarded(async () => {
        await directed.ready;
        const machine = await this.#awaitService(directed, candidates);
        if (machine === undefined) return;
        const inspector = await this.#inspectorOf(directed, machine, watcher!);
        await this.#learn(
          new TrialSession(inspector, knowledge, (title) => this.#turnTo(title, 'trying')),
          finder,
        );
      });
    } catch (error) {
      if (error instanceof Interrupted) this.#interruption = error.reason;
      else if (!(error instanceof WorldEnded)) defect = error;
      else
        for (const reason of error.outcome.reasons ?? [])
          if (reason.type === 'check') this.#found.failure = reason.text;
    }
    const { unsupported, violations } = await directed.close();
    if (defect !== undefined && this.#route === undefined) throw defect;
    const machines = directed.run.world.serverMachines;
    // If an unsupported feature came up before the first request, report the program that needed it, which may not be the main service.
    const asker = machines.find(({ id }) => id === unsupported?.host && drafted.includes(id));
    const subject =
      (this.#found.port === undefined && asker) ||
      (machines.find(({ entry }) => entry === this.#found.entry) ?? candidates[0]!);
    this.#found = {
      ...this.#found,
      entry: subject.entry,
      health: healthOf(subject, violations),
      unset: [...subject.unsetVariables.keys()],
      ...(unsupported && { unsupported }),
      ...(violations[0] && { failure: violations[0].message }),
      // skerry's own error is blamed on the current route instead of thrown, to keep what was learnt about the others.
      ...(defect !== undefined && {
        unsupported: { capability: `a fix in skerry (${defect})`, instead: 'please report this' },
      }),
    };
  }

  /** The machine that serves requests. Undefined unless it listens, and its companions keep running. */
  async #awaitService(directed: DirectedWorld, candidates: readonly Machine[]): Promise<Machine | undefined> {
    const machine = await awaitListener(directed, candidates);
    if (machine === undefined) return undefined;
    if (entriesOf(this.#loaded.scenario.machines, 'program').length > 1)
      await directed.sleep(companionStartUs);
    const companions = directed.run.world.serverMachines.filter(
      (other) => other !== machine && this.#plan.drafted.includes(other.entry),
    );
    const failing = await failingCompanion(directed, companions);
    this.#found.entry = (failing ?? machine).entry;
    if (failing !== undefined) return undefined;
    this.#found.companionPorts = Object.fromEntries(
      companions.map((other) => [other.entry, portsOf(other)[0]]),
    );
    return machine;
  }

  async #inspectorOf(
    directed: DirectedWorld,
    machine: Machine,
    watcher: ReadWatcher,
  ): Promise<ServiceInspector> {
    const [found, { machines }, { world }] = [this.#found, this.#loaded.scenario, directed.run];
    const { target = '' } = this.#plan;
    const [{ env }, ports] = [machines[machine.entry] as ProgramSpec, portsOf(machine)];
    const named = [URL.canParse(target) && new URL(target).port, env.PORT].map(Number);
    found.port = named.find((wanted) => ports.includes(wanted)) ?? ports[0]!;
    // A query resolves while the simulator is running the database machine. The trial must not continue there, so yield with `sleep(0)`.
    const query = (service: string, text: string) =>
      world
        .machine(service)
        .database!.query(text)
        .finally(() => directed.sleep(0));
    const servers = postgresPrimaries(machines);
    const columns: Column[] = [];
    for (const service of servers) {
      const ofServer = await postgresColumns((text) => query(service, text));
      columns.push(...(servers.length > 1 ? ofServer.map((column) => ({ ...column, service })) : ofServer));
      found.tables = tableCount(columns);
      if (tableCount(ofServer) === 0) found.emptyDatabases = [...(found.emptyDatabases ?? []), service];
    }
    for (const database of world.programs.sqlite.all) columns.push(...(await sqliteColumns(database)));
    const mailboxes = entriesOf(machines, 'mock').map(([name]) => name);
    const origin = `http://${machine.id}:${found.port}`;
    const service = new WatchedService(directed, machine, origin, watcher, mailboxes);
    return {
      ...{ env, columns, mailboxes, target: origin, banner: machine.output.stdout.join('\n') },
      stores: directed,
      providers: providersIn(machines),
      startMs: world.programs.startUs / 1000,
      elapsedMs: () => world.nowUs / 1000,
      sleep: (ms) => directed.sleep(1000 * ms),
      spreadIds: async () => {
        for (const [at, server] of servers.entries())
          await query(server, spreadSequences(at)).catch(() => {});
      },
      send: async (request, jar, timeoutMs) => {
        const seen = await service.send(request, jar, timeoutMs);
        if (seen.bug !== undefined) this.#noteBug(request, seen);
        this.#checkInterruptions(machine);
        return seen;
      },
    };
  }

  async #learn(session: TrialSession, finder: RouteFinder): Promise<void> {
    const { knowledge, signIn, passwords } = this.#plan;
    const findRoutes = async () => {
      const { routes, sources } = await finder.find(async (method, url, json) => {
        const seen = await session.sendExactly(method, url, json);
        knowledge.mayHideRoutes ||= isUnauthorized(seen);
        return seen.response;
      });
      knowledge.routes = routes;
      knowledge.origins = sources;
    };
    if (knowledge.signIn === undefined || this.#isSigningIn) {
      this.#isSigningIn = true;
      knowledge.signIn = structuredClone(signIn);
      knowledge.sources.length = 0;
      if (knowledge.routes.length === 0) await findRoutes();
      const gate = new SessionGate(session);
      const hasWritten = await gate.survey();
      await new SignInSearch(session, gate).run(passwords);
      this.#route = undefined;
      if (knowledge.signIn.guarded !== undefined && knowledge.mayHideRoutes) await findRoutes();
      this.#isSigningIn = false;
      // Start a new run, or the data that the survey created would be mistaken for seed data.
      if (hasWritten) throw new Interrupted('damage');
    } else {
      await session.setUp();
      await session.logIn();
    }
    for (const [name, pool] of Object.entries(this.#plan.pools))
      if (Array.isArray(pool) && variablesIn(this.#plan.written).includes(name))
        knowledge.pools.set(name, pool);
    await new Learner(session, this.#plan).run();
  }

  #turnTo(requestId: string, activity: 'trying' | 'repeating'): void {
    const { requests, routes, rehearsal } = this.#plan.knowledge;
    const working = new Set([...requests.keys()].map((id) => id.split(' #')[0])).size;
    const nowMs = unguarded(() => Date.now());
    const [failed, last] = [rehearsal?.failures.size ?? 0, this.#checkpoint];
    const isDue =
      working !== last.working || failed !== last.failed || nowMs >= last.atMs + checkpointEveryMs;
    if (isDue) this.#checkpoint = { atMs: nowMs, working, failed };
    this.#route = requestId;
    unguarded(() =>
      this.#host.onProgress({
        route: requestId,
        ...(isDue && { checkpoint: this.#result }),
        line: `${working} of ${routes.length} routes work; ${activity} ${requestId.split(' #')[0]}`,
      }),
    );
  }

  #noteBug({ method, url, ...request }: Outgoing, seen: Reaction): void {
    const { routes, bugs } = this.#plan.knowledge;
    const { pathname, search } = new URL(url);
    const line = `${method} ${pathname}${search} ${bodyText(request) ?? ''}`.trim();
    const route = routes.find((other) => isRequestTo(other, { request: line }));
    const title = route ? (route.sameAs ?? titleOf(route)) : `${method} ${pathname}`;
    const detail = seen.response && !hasWorked(seen) ? obstacleIn(seen).detail : undefined;
    if (!bugs.has(title)) bugs.set(title, { what: seen.bug!, line, detail });
  }

  #checkInterruptions({ world }: Machine): void {
    const { deadlineMs, knownHosts, knowledge } = this.#plan;
    if (knowledge.routes.length > 0 && unguarded(() => Date.now()) > deadlineMs)
      throw new Interrupted('time');
    if (
      knownHosts &&
      world.programs.missingFeatures.list().some((missingFeature) => needsMock(missingFeature, knownHosts))
    )
      throw new Interrupted('mock');
  }
}

/** The entries that may be the service: the program that the target names, also through a balancer, or else all programs. */
function programsBehind(target: string, machines: Machines): string[] {
  const program = programAt(target, machines);
  return program === undefined ? entriesOf(machines, 'program').map(([other]) => other) : [program];
}

const portsOf = ({ listened }: Machine): number[] =>
  listened.flatMap(({ port, address }) => (address === undefined ? [port] : []));

/** The first of these machines that others can reach, and that does not keep restarting. */
async function awaitListener(
  world: DirectedWorld,
  candidates: readonly Machine[],
): Promise<Machine | undefined> {
  const isSettled = () =>
    candidates.some(({ listened }) => listened.length > 0) ||
    candidates.every(({ output }) => output.exitStatus !== undefined);
  await world.until(isSettled, startUs);
  if (candidates.every(({ listened }) => listened.length === 0)) return undefined;
  const boots = candidates.map((machine) => machine.boots);
  await world.sleep(settleUs);
  return candidates.find((machine, at) => portsOf(machine).length > 0 && machine.boots <= boots[at]! + 1);
}
