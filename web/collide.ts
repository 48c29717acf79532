/** Targeted tests: given requests collide in every way, on the machines and with the logins of a scenario. */

import { isDeepStrictEqual } from 'node:util';
import { hintFor } from '../sim/check/names/nearest.ts';
import { propertiesOf } from '../sim/check/plain.ts';
import { clientIds } from '../sim/engine/scenario/hosts.ts';
import { postgresPrimaries } from '../sim/engine/scenario/invariants.ts';
import { workloadOf } from '../sim/engine/scenario/notation/workload-model.ts';
import {
  type FullStep,
  type RequestSettings,
  type SetUpStep,
  stepsIn,
} from '../sim/http/requests/notation.ts';
import { type Flow, planRequests, type RequestPlan } from '../sim/http/requests/plan.ts';
import { ModuleError } from '../sim/sandbox/modules/module-error.ts';
import { readDraft } from '../sim/sweep/load/drafts.ts';
import type { Loaded } from '../sim/sweep/load/load.ts';
import { errorLike, SimulationError } from '../sim/testing/check.ts';
import { calledByTest, warnOnce } from '../sim/testing/exits.ts';
import { ScenarioError } from '../sim/testing/input.ts';
import type { TestCall } from '../sim/testing/location.ts';
import { checkOptionNames } from '../sim/testing/option-names.ts';
import { runTest, type TestOptions } from '../sim/testing/run-test.ts';
import { loadForTest } from '../sim/testing/test-inputs.ts';
import { loadable } from './loadable.ts';
import { Moves } from './races/moves.ts';
import type { Call } from './races/observation.ts';
import type { WebHooks } from './races/options.ts';
import { resultsOf, withResults } from './races/results.ts';
import type { TargetedTest } from './races/targeted-test.ts';
import { omissionLines } from './reports/omissions.ts';
import { limitedTo } from './sweep/limit.ts';

/**
 * A request as a scenario writes it, such as `'POST /orders {"item":1}'` or `{ request: 'POST /orders', json: { item: 1 } }`, or the
 * name of one that the scenario has. `client` says who sends it, with which login. Default: `c1`.
 */
export type TestRequest = string | (FullStep & { readonly client?: string });

/** What a collision has left behind, once all of its work is done. */
export interface Collision {
  /** In the order of `requests`. `status` is undefined if there was no response. `body` is parsed if it is JSON, unless the server failed. */
  readonly responses: readonly { readonly status: number | undefined; readonly body: unknown }[];
  /**
   * Runs SQL and resolves with the rows. To reach Redis, or one of several databases, name its machine: `query('GET', [key], 'cache')`.
   * @throws Error if the server rejects the query
   */
  query<Result = Record<string, unknown>[]>(
    text: string,
    parameters?: readonly unknown[],
    service?: string,
  ): Promise<Result>;
}

/** The requests of a targeted test, and how to judge them. */
export interface CollideOptions extends Pick<TestOptions, 'signal'> {
  /** The scenario that has the machines and the logins. Default: `skerry.yaml`. */
  readonly scenario?: string;
  /** Further steps for the scenario's `setup`, and for the `login` of each client. Unlike `before`, these may be `sql`. */
  readonly setup?: readonly SetUpStep[];
  readonly login?: readonly SetUpStep[];
  /** Requests that are sent one at a time after the logins, to prepare the state. Each must succeed, and may capture variables. */
  readonly before?: readonly TestRequest[];
  /** The two to four requests that collide. One is enough with `crashes`. Each must succeed in some order. */
  readonly requests: readonly TestRequest[];
  /** Also kill the program after each write of each request. */
  readonly crashes?: boolean;
  /**
   * Is called after each collision, and throws or returns `false` if the result is wrong. It must await each `query`, and nothing else. By default, each result must be one that
   * the same requests also have one at a time, as with `model: self`.
   */
  check?(collision: Collision): unknown;
}

const optionNames = ['scenario', 'setup', 'login', 'before', 'requests', 'crashes', 'check', 'signal'];
/** More requests have too many orders. */
const requestsMax = 4;

/**
 * Collides some requests, and rejects if that shows a bug. You can use it with any test runner.
 *
 * Two requests go through all interleavings of the statements that conflict, those with the fewest switches first. If there are more than
 * 300, it warns that it has left some out. Of three or four requests, each is held after each of those statements while the others run.
 * A failure is confirmed from a fresh start, and saved in `.skerry/failures` with its page.
 *
 * @example
 * import { collide } from 'skerry/web';
 *
 * const order = { request: 'POST /orders', json: { item: 'last one' } };
 * await collide({ requests: [order, { ...order, client: 'c2' }] });
 *
 * @returns the number of schedules that were tried
 * @throws SimulationError if it finds a bug, or if a request never succeeds. If `check` has thrown, the message starts with that error's.
 * @throws ScenarioError if the scenario or a request is invalid.
 */
export function collide(options: CollideOptions): Promise<{ readonly schedules: number }> {
  return calledByTest((location) => collideAt({ ...location, plugins: [loadable] }, options));
}

async function collideAt(location: TestCall, options: CollideOptions): ReturnType<typeof collide> {
  const errors = new Map<string | undefined, unknown>();
  const loaded = await loadTest(location, options, errors);
  const result = await runTest(
    location,
    { loaded },
    { seed: '1', jobs: 0, bail: true, signal: options.signal },
    { isStated: ({ message }) => errors.get(message) instanceof Error },
  );
  const { ok, text, commands, failure } = result;
  const blame = { commands, frames: location.frames ?? [], seed: failure?.outcome.seed };
  if (!ok) throw errorLike(errors.get(failure?.outcome.violations[0]?.message), text, blame);
  const { raceCoverage, notCompared = [] } = resultsOf(result.outcomes[0]!);
  const [thrown] = errors.keys();
  if (thrown !== undefined)
    throw new SimulationError(
      `${thrown}\n\n${loaded.name}: inconclusive\n  the check has failed once, but not when skerry repeated that collision from a fresh start. ` +
        'It must depend on nothing but the responses and its queries.',
      { frames: location.frames ?? [] },
    );
  const gaps = notCompared.filter(({ reason }) => ['too-many', 'unconfirmed', 'abandoned'].includes(reason));
  for (const line of omissionLines([
    withResults(result.outcomes[0]!, { notCompared: gaps, raceCoverage: undefined }),
  ]))
    warnOnce(`${loaded.name} has left out ${line}`);
  return { schedules: raceCoverage!.collisions + raceCoverage!.faults };
}

const invalid = (path: string, message: string, hint?: string): ScenarioError =>
  new ScenarioError([{ file: 'collide', path, code: 'syntax', message, ...(hint && { hint }) }]);

/** @param errors gets what `check` throws, by its message */
async function loadTest(
  location: TestCall,
  options: CollideOptions,
  errors: Map<string | undefined, unknown>,
): Promise<Loaded> {
  const { scenario: file = 'skerry.yaml', before = [], requests, crashes = false, check } = options;
  checkOptionNames('collide', options, optionNames);
  if (!Array.isArray(requests) || requests.length < (crashes ? 1 : 2) || requests.length > requestsMax)
    throw invalid(
      'requests',
      `a collision needs two to ${requestsMax} requests`,
      'a single request needs crashes: true',
    );
  const written = await workloadIn(file);
  const added: Record<string, unknown> = {};
  const [early, colliding] = [before, requests].map((some) =>
    some.map((request) => entryOf(request, written.requests ?? {}, added)),
  );
  const { loaded } = await loadForTest(
    location,
    {
      extends: file,
      name: colliding!
        .map(({ title }) => title)
        .join(' and ')
        .slice(0, 200),
      workload: { model: 'self', requests: added, ...stagesOf(written, options) },
    },
    {},
  );
  const { workload, machines } = loaded.scenario;
  const plan = planRequests(workload.settings ?? {});
  // The earlier steps of a flow prepare the state for its last one.
  const flows = colliding!.map((entry, at) => stepsOf(entry, plan, workload.clients, `requests[${at}]`));
  const targeted: TargetedTest = {
    before: [
      ...early!.flatMap((entry, at) => stepsOf(entry, plan, workload.clients, `before[${at}]`)),
      ...flows.flatMap((steps) => steps.slice(0, -1)),
    ],
    requests: flows.map((steps) => steps.at(-1)!),
    crashes,
    ...(check && { assertion: assertionOf(check, postgresPrimaries(machines)[0], errors) }),
  };
  checkCaptures(targeted, loaded, plan);
  const names = [...targeted.before, ...targeted.requests].map(({ f }) => f);
  const hooks: WebHooks = { targeted };
  return { ...limitedTo(loaded, names), set: undefined, hooks, ...(check && { isInMemory: true }) };
}

interface Entry {
  /** Its name under `requests`. */
  readonly name: string;
  /** What the name of the test calls it. */
  readonly title: string;
  readonly client: string;
}

/**
 * A request that the test writes out is named after its method and path: `post /orders`. Each client gets an entry of its own, since
 * each must succeed.
 * @param added gets the entries that the scenario lacks
 */
function entryOf(
  request: TestRequest,
  listed: Readonly<Record<string, unknown>>,
  added: Record<string, unknown>,
): Entry {
  const { client = 'c1', ...step } = typeof request === 'string' ? { request } : request;
  const [, method, path] = /^(\S+) (\S+)/.exec(step.request ?? '') ?? [];
  const isNamed = method === undefined && Object.keys(step).join() === 'request';
  if (isNamed && (client === 'c1' || !Object.hasOwn(listed, step.request)))
    return { name: step.request, title: step.request, client };
  const entry = isNamed ? listed[step.request] : step;
  const [stem, title] = [method?.toLowerCase(), method].map((word = 'request') => {
    const subject = isNamed ? step.request : `${word} ${path ?? ''}`.trim().slice(0, 80);
    return client === 'c1' ? subject : `${subject} as ${client}`;
  });
  let suffix = '';
  for (let count = 2; !isDeepStrictEqual(added[stem + suffix] ?? entry, entry); count += 1)
    suffix = ` no. ${count}`;
  added[stem + suffix] = entry;
  return { name: stem + suffix, title: title + suffix, client };
}

/** The workload of a scenario file as it is written, with what it inherits. */
async function workloadIn(file: string): Promise<RequestSettings> {
  const draft = await readDraft(file).catch((error) => {
    if (error instanceof ModuleError) throw new ScenarioError(error.problems);
    throw invalid(
      'scenario',
      `${file} cannot be read`,
      'skerry init writes it, and the option scenario names another file',
    );
  });
  return propertiesOf(propertiesOf(draft.source.root).workload);
}

/** The `setup` and `login` of the scenario, followed by those of the test. */
const stagesOf = (written: RequestSettings, options: CollideOptions): Record<string, SetUpStep[]> =>
  Object.fromEntries(
    (['setup', 'login'] as const).flatMap((stage) =>
      options[stage]?.length ? [[stage, [...stepsIn(written[stage]), ...options[stage]]]] : [],
    ),
  );

const nameOf = ({ steps: [first] }: Flow): string => String(first!.path[2]);

function stepsOf(
  { name, client }: Entry,
  { flows }: RequestPlan,
  clients: number,
  path: string,
): TargetedTest['before'] {
  const flow = flows.find((other) => nameOf(other) === name);
  if (flow === undefined)
    throw invalid(path, `the scenario has no request called "${name}"`, hintFor(name, flows.map(nameOf)));
  if (!clientIds(clients).includes(client))
    throw invalid(path, `there is no client "${client}"`, `the clients are ${clientIds(clients).join(', ')}`);
  return flow.steps.map((step) => ({ f: step.name, client }));
}

/** @throws ScenarioError a request uses a variable that no request before it captures */
function checkCaptures(
  { before, requests }: TargetedTest,
  { scenario: { workload }, catalogue }: Loaded,
  { flows }: RequestPlan,
): void {
  const moves = new Moves(workloadOf(workload, catalogue).serial!.requests, workload.clients);
  const known = new Set<string>();
  for (const [at, move] of [...before, ...requests].entries()) {
    const { variables, captures } = moves.requestOf(move);
    const lacking = variables.find(
      (variable) =>
        variable.source === 'capture' && variable.initial === undefined && !known.has(variable.name),
    )?.name;
    if (lacking !== undefined) {
      const producer = flows.find(({ steps }) => steps.some(({ capture }) => lacking in capture));
      throw invalid(
        'before',
        `"${move.f}" needs {${lacking}}, which nothing has captured by then`,
        producer && `add "${nameOf(producer)}"`,
      );
    }
    if (at < before.length) for (const name of Object.keys(captures)) known.add(name);
  }
}

function assertionOf(
  check: NonNullable<CollideOptions['check']>,
  postgres: string | undefined,
  errors: Map<string | undefined, unknown>,
): NonNullable<TargetedTest['assertion']> {
  const responseOf = ({ operation: { answer, output } }: Call) => ({
    status: Number.parseInt(answer?.label ?? '', 10) || undefined,
    body: structuredClone(output),
  });
  return async (calls, queryOn) => {
    let pending = 0;
    const query = async (text: string, parameters?: readonly unknown[], service = postgres) => {
      pending += 1;
      // The result comes so late that a check which does not wait for it has ended by then.
      for (let turn = 0; turn < 10; turn += 1) await undefined;
      pending -= 1;
      return (await queryOn(service, text, parameters)) as never;
    };
    try {
      const result = await check({ responses: calls.map(responseOf), query });
      if (pending > 0) throw new Error('the check has ended without awaiting its query');
      if (result === false) throw new Error('the check has returned false');
      return undefined;
    } catch (error) {
      const message = (error instanceof Error ? error.message : String(error)) || 'the check has failed';
      errors.set(message, error);
      return message;
    }
  };
}
