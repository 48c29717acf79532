/** Runs a service, simulated and without faults, to find its port and to learn its requests. */

import type { Heartbeat } from '../../engine/kernel/heartbeat.ts';
import type { Driver } from '../../engine/run/driver.ts';
import { healthOf } from '../../engine/run/judging/unhealthy.ts';
import { faultFreeScenario } from '../../engine/scenario/fault-free.ts';
import { postgresPrimaries } from '../../engine/scenario/invariants.ts';
import { entriesOf, type Machines, type ProgramSpec } from '../../engine/scenario/machines/spec.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { World } from '../../engine/world/world.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { bodyDriver } from '../../sweep/test-body/body-driver.ts';
import type { TestWorld } from '../../sweep/test-body/test-world.ts';
import { bodyText, type Outgoing } from '../../web/http/messages.ts';
import type { RequestSettings } from '../../web/http/requests/notation.ts';
import { providersIn } from '../../web/http/servers/openid.ts';
import { variablesIn } from '../../web/http/template.ts';
import { RouteFinder } from '../../web/routes/finder.ts';
import { programAt } from '../../web/routes/programs.ts';
import { titleOf } from '../../web/routes/route.ts';
import { companionStartMs, failingCompanion } from '../draft/companions.ts';
import { type DraftMock, needsMock, type OutsideCalls, watchOutsideCalls } from '../draft/mocks.ts';
import { type Symptoms, watchSymptoms } from '../draft/symptoms.ts';
import type { StartResult } from '../draft/tried.ts';
import type { ServiceKnowledge, SignIn } from './knowledge.ts';
import { type GivenRequests, Learner } from './learner.ts';
import { type ServiceRecording, withRecording } from './recording/routes.ts';
import { forget, rehearse } from './rehearsal.ts';
import { hasWorked, Interrupted, obstacleIn, type Reaction, type ServiceProbe } from './requests/reaction.ts';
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
import { RequestSender } from './sender.ts';
import { SessionGate } from './sign-in/gate.ts';
import type { ProjectPasswords } from './sign-in/seeded-accounts.ts';
import { SignInSearch } from './sign-in/sign-in.ts';

export interface TrialPlan extends GivenRequests {
  /** The URL to which the owner's scenario sends its requests. */
  readonly target: string | undefined;
  /** The programs that skerry has drafted. Nothing is learnt unless all of them start. */
  readonly drafted: readonly string[];
  /** What earlier trials of the same draft have learnt. */
  readonly knowledge: ServiceKnowledge;
  readonly recorded: ServiceRecording | undefined;
  /** What the user's scenario says about signing in. */
  readonly signIn: SignIn;
  /** The variables that were learnt before. The owner's requests may use them. */
  readonly pools: NonNullable<RequestSettings['variables']>;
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
  /** The mocks that were added for it. */
  readonly mocks?: readonly DraftMock[];
  readonly knowledge?: ServiceKnowledge;
  /** Whether the requests that were learnt have run into a rate limit. */
  readonly isThrottled?: boolean;
  /** Whether the time ran out before learning was complete. */
  readonly isLate?: boolean;
  /** What the learnt requests need that is not simulated, and how to supply it. */
  readonly lacks?: readonly string[];
}

export interface TrialProgress {
  readonly line: string;
  /** The title of the route that is being tried. */
  readonly route?: string;
}

const startMs = 60_000;
/** A service that listens may still be creating its tables, or restarting. */
const settleMs = 1_000;
/** Each request that ends a run forces a restart. This many runs are allowed even if the time is up. */
const runsMin = 3;

const letterOf = (count: number): string => String.fromCharCode(97 + (count % 26));
/** In a scenario, keys have one to three characters. The rehearsal uses the shortest ones, in case the service rejects them. */
const keysOf = {
  learning: (count: number) => letterOf(3 + (count % 23)) + Math.floor(count / 23),
  rehearsal: (count: number) => (count < 26 ? letterOf(count) : `k${count}`),
};

export class ServiceTrial {
  readonly #loaded: Loaded;
  readonly #plan: TrialPlan;
  readonly #heartbeat: Heartbeat;
  readonly #onProgress: (progress: TrialProgress) => void;
  readonly #outside: OutsideCalls = { absences: [], inRequests: [], active: [] };
  /** The route that is being tried. */
  #route: string | undefined;
  /** Why the last run was abandoned. */
  #interruption: Interrupted['reason'] | undefined;
  #isSigningIn = false;
  readonly #lacks = new Set<string>();
  readonly #symptoms: Symptoms = { unreached: [] };

  constructor(
    loaded: Loaded,
    plan: TrialPlan,
    heartbeat: Heartbeat,
    onProgress: (progress: TrialProgress) => void,
  ) {
    this.#loaded = loaded;
    this.#plan = plan;
    this.#heartbeat = heartbeat;
    this.#onProgress = onProgress;
  }

  async run(): Promise<TrialResult> {
    const { knowledge } = this.#plan;
    const learnt = await this.#persist('learning');
    if (this.#isSigningIn) knowledge.signIn = undefined;
    const isLate = this.#interruption === 'time';
    const isRehearsed = knowledge.requests.size > 0 && this.#interruption !== 'mock';
    const result = isRehearsed ? await this.#persist('rehearsal') : learnt;
    return {
      ...result,
      isLate,
      lacks: [...this.#lacks],
      outside: this.#outside,
      symptoms: this.#symptoms,
      ...(result.port !== undefined && { knowledge }),
    };
  }

  /** Starts the service again whenever a request has ended the run. */
  async #persist(stage: keyof typeof keysOf): Promise<TrialResult> {
    let lastRoute: string | undefined;
    for (let runs = 1; ; runs += 1) {
      const result = await this.#runOnce(stage);
      const { unsupported, failure } = result;
      if (this.#route !== undefined && (unsupported ?? failure)) {
        if (lastRoute === this.#route) return result;
        const detail = unsupported ? `it needs ${unsupported.capability}` : failure!;
        forget(this.#plan.knowledge, this.#route, { kind: unsupported ? 'unsupported' : 'error', detail });
      } else if (this.#interruption !== 'damage') return result;
      else if (
        this.#route !== undefined &&
        !this.#plan.knowledge.obstacles.has(this.#route) &&
        lastRoute === this.#route
      )
        forget(this.#plan.knowledge, this.#route, { kind: 'locks-out' });
      lastRoute = this.#route;
      if (runs >= runsMin && Date.now() > this.#plan.deadlineMs) return result;
    }
  }

  async #runOnce(stage: keyof typeof keysOf): Promise<TrialResult> {
    const { scenario, catalogue } = this.#loaded;
    const { knowledge, drafted, target = '' } = this.#plan;
    const envOf = ({ entry }: Machine) => (scenario.machines[entry] as ProgramSpec).env;
    // A run may start again, so these variables belong to its last attempt.
    let current:
      | {
          machine: Machine;
          simulated: World;
          candidates: Machine[];
          watcher: ReadWatcher;
          finder: RouteFinder;
        }
      | undefined;
    let found: { -readonly [Key in keyof TrialResult]: TrialResult[Key] } = {};
    const body = async (world: TestWorld) => {
      const { simulated, candidates, watcher, finder } = current!;
      const machine = await awaitListener(world, candidates);
      if (machine === undefined) return;
      if (entriesOf(scenario.machines, 'program').length > 1) await world.sleep(companionStartMs);
      const companions = simulated.serverMachines.filter(
        (other) => other !== machine && drafted.includes(other.entry),
      );
      const failing = await failingCompanion(world, companions);
      current!.machine = failing ?? machine;
      if (failing !== undefined) return;
      found.companionPorts = Object.fromEntries(companions.map((other) => [other.entry, portsOf(other)[0]]));
      const [env, ports] = [envOf(machine), portsOf(machine)];
      const named = [URL.canParse(target) && new URL(target).port, env.PORT].map(Number);
      const port = named.find((wanted) => ports.includes(wanted)) ?? ports[0]!;
      found.port = port;
      // From now on, passwords are hashed cheaply.
      machine.world.programs.setUp.isUnderWay = false;
      const servers = postgresPrimaries(scenario.machines);
      const columns: Column[] = [];
      for (const service of servers) {
        const ofServer = await postgresColumns((text) => world.query(service, text));
        columns.push(...(servers.length > 1 ? ofServer.map((column) => ({ ...column, service })) : ofServer));
        found.tables = tableCount(columns);
        if (tableCount(ofServer) === 0) found.emptyDatabases = [...(found.emptyDatabases ?? []), service];
      }
      for (const database of machine.world.programs.sqlite.all)
        columns.push(...(await sqliteColumns(database)));
      const mailboxes = entriesOf(scenario.machines, 'mock').map(([name]) => name);
      const origin = `http://${machine.id}:${port}`;
      const sender = new RequestSender(world, current!, origin, watcher, mailboxes);
      const probe: ServiceProbe = {
        ...{ env, columns, target: origin, banner: machine.output.stdout.join('\n') },
        mailboxes,
        providers: providersIn(scenario.machines),
        startMs: machine.world.programs.startUs / 1000,
        spreadIds: async () => {
          for (const [at, service] of servers.entries())
            await world.query(service, spreadSequences(at)).catch(() => {});
        },
        save: () => sender.save(),
        undo: () => sender.undo(),
        send: async (request, jar) => {
          const seen = await sender.send(request, jar);
          if (seen.bug !== undefined) this.#noteBug(request, seen);
          if (stage === 'learning') this.#checkInterruptions(machine);
          else if (seen.lacks && hasWorked(seen))
            this.#lacks.add(`${seen.lacks.capability}: ${seen.lacks.instead}`);
          return seen;
        },
      };
      const session = new TrialSession(probe, knowledge, keysOf[stage], (title) =>
        this.#turnTo(title, stage),
      );
      await (stage === 'learning' ? this.#learn(session, finder) : rehearse(session));
      found.isThrottled = sender.wasThrottled;
    };
    let defect: unknown;
    const usual = bodyDriver(
      (world) =>
        body(world).catch((error) => {
          if (error instanceof Interrupted) this.#interruption = error.reason;
          else defect = error;
        }),
      () => {},
    );
    const driver: Driver = {
      ...usual,
      start: (run) => {
        const candidates = programsBehind(target, scenario.machines).map(
          (name) => run.world.serverMachines.find(({ entry }) => entry === name)!,
        );
        const watcher = new ReadWatcher(candidates.map(({ id }) => id));
        current = {
          machine: candidates[0]!,
          simulated: run.world,
          candidates,
          watcher,
          finder: new RouteFinder(),
        };
        [found, this.#route, this.#interruption] = [{}, undefined, undefined];
        if (stage === 'learning') run.world.programs.inspectors.push(current.watcher, current.finder);
        run.world.programs.accesses.isFollowing = true;
        if (stage === 'learning') watchSymptoms(run.world, this.#symptoms);
        watchOutsideCalls(run.world, this.#outside);
        return usual.start(run);
      },
    };
    this.#onProgress({ line: 'starting the service' });
    const seed = stage === 'learning' ? '1' : '2';
    const { unsupported, violations } = await runGuarded(
      faultFreeScenario(scenario),
      seed,
      catalogue,
      { driver },
      this.#heartbeat,
    );
    if (defect !== undefined && this.#route === undefined) throw defect;
    // Blame skerry's own error on the current route instead of throwing, to keep what was learnt about the others.
    if (defect !== undefined)
      return {
        ...found,
        unsupported: { capability: `a fix in skerry (${defect})`, instead: 'please report this' },
      };
    // Before the first request, it may be a companion that needs what is not simulated.
    const asker = current?.simulated.serverMachines.find(
      ({ id }) => id === unsupported?.host && drafted.includes(id),
    );
    const subject = (found.port === undefined && asker) || current?.machine;
    return {
      ...found,
      ...(subject && {
        entry: subject.entry,
        health: healthOf(subject, violations),
        unset: [...subject.unsetVariables.keys()],
        called: [...subject.world.programs.accesses.receivers],
      }),
      ...(unsupported && { unsupported }),
      ...(violations[0] && { failure: violations[0].message }),
    };
  }

  async #learn(session: TrialSession, finder: RouteFinder): Promise<void> {
    const { knowledge, recorded, signIn, passwords } = this.#plan;
    const findRoutes = async () => {
      const { routes, sources } = await finder.find(
        async (method, url, json) => (await session.sendExactly(method, url, json)).response,
      );
      knowledge.routes = recorded ? withRecording(routes, recorded) : routes;
      knowledge.origins = [...sources, ...(recorded ? ['the recording'] : [])];
    };
    if (knowledge.signIn === undefined || this.#isSigningIn) {
      this.#isSigningIn = true;
      knowledge.signIn = structuredClone(signIn);
      knowledge.sources.length = 0;
      await findRoutes();
      const gate = new SessionGate(session);
      const hasWritten = await gate.survey();
      await new SignInSearch(session, gate).run(passwords);
      this.#route = undefined;
      // Look again, since the API's documentation may require signing in.
      if (knowledge.signIn.guarded !== undefined) await findRoutes();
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

  #turnTo(requestId: string, stage: keyof typeof keysOf): void {
    const activity = stage === 'learning' ? 'trying' : 'repeating';
    const { requests, routes } = this.#plan.knowledge;
    const working = new Set([...requests.keys()].map((id) => id.split(' #')[0])).size;
    this.#route = requestId;
    unguarded(() =>
      this.#onProgress({
        route: requestId,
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
    if (knownHosts && world.programs.absences.list().some((absence) => needsMock(absence, knownHosts)))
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
async function awaitListener(world: TestWorld, candidates: readonly Machine[]): Promise<Machine | undefined> {
  const isSettled = () =>
    candidates.some(({ listened }) => listened.length > 0) ||
    candidates.every(({ output }) => output.exitStatus !== undefined);
  await world.until(isSettled, { within: startMs }).catch(() => {});
  if (candidates.every(({ listened }) => listened.length === 0)) return undefined;
  const boots = candidates.map((machine) => machine.boots);
  await world.sleep(settleMs);
  return candidates.find((machine, at) => portsOf(machine).length > 0 && machine.boots <= boots[at]! + 1);
}
