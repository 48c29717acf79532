/** Clients that send HTTP requests to the programs of machines, and record them as operations. */
import { type ProgramClient, programClients } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { duration } from '../../../protocols/options.ts';
import type { Workload } from '../../index.ts';
import { patientAnswers } from '../checks.ts';
import { listedReads, runAtRate, runInRounds } from './flows.ts';
import { prepare, repeatedReads, runTurns, type WorkloadFunctions } from './functions.ts';
import { createMemory } from './memory.ts';
import { awaitPrograms, sendInOrder, tryCaptures } from './set-up.ts';
import { type Described, User } from './user.ts';

/** @param instantiate gives the exports of the module that the scenario names as `run` */
export const createHttpWorkload = (instantiate?: () => WorkloadFunctions): Workload<ProgramClient> => ({
  name: 'http',
  about: 'The HTTP requests that the scenario lists, on a few keys.',
  needs: programClients,
  takesRequests: true,
  options: {
    writesUntil: {
      type: 'duration',
      default: 0,
      about: 'From this time on clients send only requests without a value. 0: never.',
    },
    // Less than the check `progress` allows by default.
    timeout: duration(2000, 'How long a client waits for a response.'),
  },
  checks: ['requests-answered', 'progress', 'graceful-shutdown'],
  // Long enough for the usual circuit breakers and reconnection delays, which last up to half a minute.
  checkOptions: { ...patientAnswers, progress: { grace: 60_000 } },

  async setUp(context, host) {
    const user = new User(context, host);
    const { memory, plan } = user;
    const functions = instantiate && context.shared!(instantiate);
    const stage = (name: 'setup' | 'login', identity = memory.setup) =>
      functions === undefined
        ? sendInOrder(user, identity, plan[name])
        : prepare(user, identity, functions, name);
    const failure = host.id === 'c1' ? ((await awaitPrograms(user)) ?? (await stage('setup'))) : undefined;
    const identity = memory.identityOf(host.id);
    // Without logins of their own, all clients share that of the set-up.
    if (plan.login.length === 0 && functions?.login === undefined) identity.jar = memory.setup.jar.copy();
    return failure ?? stage('login', identity);
  },
  tryOut: (context, host) => tryCaptures(new User(context, host)),

  program: (context) => (host: Host<never>) => {
    const user = new User(context, host);
    if (instantiate !== undefined) return runTurns(context, user, context.shared!(instantiate));
    return context.isOwnModel ? runInRounds(context, user) : runAtRate(context, user);
  },
  performer(context, host) {
    const user = new User(context, host);
    return (question) => user.repeat(question);
  },

  traitsOf(context, { value }) {
    const { isRead, isUsed, wasRepeated } = context.shared!(createMemory).notes.get(
      (value as Described).label!,
    )!;
    return { isRead, isUsed, wasRepeated };
  },
  finalReads: (context, history) =>
    [...listedReads(context), ...repeatedReads(history)].map((read, index) => ({
      ...read,
      value: { label: `final.${index + 1}`, ...(read.value as Described) },
    })),
});

export const http = createHttpWorkload();
