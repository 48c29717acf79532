/** The workload `http`: clients send requests to the programs of machines, and record them as operations. */

import { type ProgramClient, programClients } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { finalOption, preservingWrites, writesOption } from '../../engine/scenario/catalogue/key-writes.ts';
import {
  type ConfiguredWorkload,
  defineWorkload,
  type HandlerContext,
  type Workload,
  type WorkloadContext,
} from '../../engine/scenario/catalogue/workload.ts';
import { patientProgressMs } from '../../engine/scenario/progress-bound.ts';
import type { WorkloadSpec } from '../../engine/scenario/scenario.ts';
import { isComparedSerially } from '../../engine/scenario/self-model.ts';
import { timeoutOption } from '../../engine/scenario/temporary.ts';
import { patientAnswers } from '../checks.ts';
import { requestIssues } from '../requests/issues.ts';
import { type RequestSettings, requestKeys } from '../requests/notation.ts';
import { isKeyValueStore, planRequests } from '../requests/plan.ts';
import { probe, readBack, runAtRate } from './flows.ts';
import { logInAgain, prepare, runTurns, type WorkloadFunctions } from './functions.ts';
import { expiryOf, Logins } from './logins.ts';
import { createMemory } from './memory.ts';
import { createOldSessions } from './old-sessions.ts';
import type { UserView } from './requester.ts';
import { serialSupportOf } from './serial-support.ts';
import { awaitPrograms, sendInOrder, tryCaptures } from './set-up.ts';
import { tryStore } from './store-trial.ts';
import { User } from './user.ts';

type Context = WorkloadContext<ProgramClient>;

/** Gives the exports of the module that the scenario names as `run`. */
type Instantiate = () => WorkloadFunctions;

/** What the generator of a client knows. */
interface View {
  readonly user: UserView;
  readonly functions: WorkloadFunctions | undefined;
}

/** The parts of the workload that are the same in every scenario. Its clients do nothing until it is configured. */
const unconfigured: Workload<ProgramClient> = defineWorkload({
  name: 'http',
  about: 'The HTTP requests that the scenario lists, on a few keys.',
  needs: programClients,
  options: {
    writesUntil: {
      type: 'duration',
      default: 0,
      about: 'After this time, clients only send requests that have no value. Use 0 to disable this.',
    },
    timeout: timeoutOption,
    writes: writesOption,
    final: finalOption,
  },
  checks: ['connections-returned', 'requests-answered', 'progress', 'graceful-shutdown'],
  checkOptions: { ...patientAnswers, progress: { within: patientProgressMs } },
  handlers: () => ({}),
  async generate() {},
});

export const createHttpWorkload = (instantiate?: Instantiate): Workload<ProgramClient> => ({
  ...unconfigured,
  notation: { keys: requestKeys, check: requestIssues, configure: (spec) => configure(spec, instantiate) },
});

function configure(
  spec: WorkloadSpec,
  instantiate: Instantiate | undefined,
): ConfiguredWorkload<ProgramClient> {
  const settings: RequestSettings = spec.settings ?? {};
  const plan = planRequests(settings);
  const steps = plan.flows.flatMap((flow) => flow.steps);
  const recordsResponses = isComparedSerially(spec);
  const hasModel = spec.model !== undefined && !recordsResponses;
  const userOn = (context: Context, host: Host<never>) =>
    new User(context, host, { plan, recordsResponses, hasModel });
  const hasLogin = (settings.setup ?? settings.login ?? settings.run) !== undefined;
  const clientOf = ({ run, host, operate }: HandlerContext<ProgramClient>) => {
    const context = run as Context;
    const user = new User(context, host, { plan, recordsResponses, hasModel }, { operate });
    // Clients do not renew their logins during a race experiment, as that would disturb it. When sessions expire, the experiments continue
    // in a new simulation instead.
    if (hasLogin && !(recordsResponses && run.isExperiment))
      user.logins = new Logins(context, user, functionsOf(context));
    // Assume that a refused session has just expired. The experiments of `model: self` detect lost sessions.
    if (recordsResponses) user.logins?.trust();
    return user;
  };
  const isStore = isKeyValueStore(plan, spec);
  const hasSetUp = recordsResponses || hasLogin;
  const functionsOf = (context: Context) => instantiate && context.shared!(instantiate);

  return {
    ...unconfigured,
    ...(steps.length > 0 && {
      operations: [...steps, ...plan.observe].map(({ name }) => name),
      mustReadBack: spec.model === undefined,
    }),
    ...(isStore && { preserving: preservingWrites }),
    requiredOperations: plan.flows.flatMap((flow) =>
      flow.weight === 0 ? [] : flow.steps.map(({ name }) => name),
    ),
    ...(hasSetUp && {
      setUp: (context, host) => setUp(context, userOn(context, host), functionsOf(context)),
      catchUp: (context, host, waitedMs) =>
        new Logins(context, userOn(context, host), functionsOf(context)).catchUp(waitedMs),
    }),
    async tryOut(context, host) {
      context.shared!(createMemory).isTrial = true;
      // Without a set-up, requests may be meant to go unanswered. The programs only get the time to start.
      if (!hasSetUp) await awaitPrograms(userOn(context, host));
      const failure = await tryCaptures(userOn(context, host));
      // A program that listens may still fail to reach its database.
      await host.clock.sleep(1_000);
      return failure;
    },
    ...(!recordsResponses && {
      isWrite: ({ f, value }) =>
        value !== undefined || (!hasModel && steps.some(({ name, isRead }) => name === f && !isRead)),
    }),
    ...(isStore && { tryReads: (context, host, { key }) => tryStore(userOn(context, host), key!) }),
    handlers(context) {
      const user = clientOf(context);
      return async (command, gate) =>
        command.f === logInAgain ? void (await user.logins?.renew()) : user.repeat(command, gate);
    },
    view: (context) =>
      ({ user: clientOf(context), functions: functionsOf(context.run as Context) }) satisfies View,
    generate(ask, context) {
      const { user, functions } = context.view as View;
      const ofUser = { ...context, view: user };
      return functions === undefined ? runAtRate(ask, ofUser, isStore) : runTurns(ask, ofUser, functions);
    },
    ...(hasModel && { readBack: (reads, { view }) => readBack(reads, (view as View).user) }),
    ...(isStore &&
      steps.some(({ name }) => name === 'get') && {
        probe: (operations, key, context) => probe(operations, key, (context.view as View).user, context),
      }),
    ...(hasLogin && { diagnoseRejections: (context) => expiryOf(context).diagnosis }),
    routeOf: (context, id) => context.shared!(createMemory).notes.get(id)?.route,
    ...(recordsResponses && {
      serial: {
        ...serialSupportOf(plan, spec),
        lockOutIn: (context) => context.shared!(createOldSessions).lockOut,
        logInAgain: (context, host) =>
          new Logins(context, userOn(context as Context, host), functionsOf(context as Context)).renewNow(),
      },
    }),
  };
}

/** The first client waits for the programs and sends `setup`. Then each client sends `login`. */
async function setUp(context: Context, user: User, functions: WorkloadFunctions | undefined) {
  const { host, memory, plan } = user;
  const stage = (name: 'setup' | 'login', identity = memory.setup) =>
    functions === undefined
      ? sendInOrder(user, identity, plan[name])
      : prepare(user, identity, functions, name);
  const failure = host.id === 'c1' ? ((await awaitPrograms(user)) ?? (await stage('setup'))) : undefined;
  const identity = memory.identityOf(host.id);
  // Without logins of their own, all clients share that of the set-up.
  if (plan.login.length === 0 && functions?.login === undefined) identity.jar = memory.setup.jar.copy();
  const mistake = failure ?? (await stage('login', identity));
  if (mistake === undefined) new Logins(context, user, functions).begin();
  return mistake;
}
