/** Gives a workload the operations, model and checks that follow from the requests and the model in a scenario. */
import { isReadRequest, serialEquivalenceCheck } from '../check/index.ts';
import type { Catalogue } from './catalogue.ts';
import type { Workload } from './content.ts';
import { unknownName } from './issues.ts';
import { type OwnModelSettings, ownModel, ownModelKeys } from './serial.ts';
import type { Issue } from './problem.ts';
import { planIssues, shapeIssues } from '../http/requests/issues.ts';
import { planRequests } from '../http/requests/plan.ts';
import { type RequestSettings, requestKeys } from '../http/requests/notation.ts';

export type ModelSettings = RequestSettings & OwnModelSettings & { readonly model?: string };

interface Adapted {
  readonly info: Workload;
  readonly issues: readonly Issue[];
}

const keysIn = (given: ModelSettings, keys: object): string[] =>
  Object.keys(keys).filter((key) => given[key as keyof ModelSettings] !== undefined);

/** These settings alone, out of all those of a workload. */
export const modelSettingsOf = (given: ModelSettings): ModelSettings =>
  Object.fromEntries(
    keysIn(given, { ...requestKeys, ...ownModelKeys, model: true }).map((key) => [
      key,
      given[key as keyof ModelSettings],
    ]),
  );

/** @param machines the names that requests may use; undefined if they may use any */
export function withModel(
  workload: Workload,
  given: ModelSettings,
  { models }: Catalogue,
  machines: readonly string[] | undefined,
): Adapted {
  const { model } = given;
  const misplaced = misplacedKeys(workload, given);
  if (misplaced.length > 0) return { info: workload, issues: misplaced };
  const adapted = workload.takesRequests
    ? withRequests(workload, given, machines)
    : { info: workload, issues: [] };
  if (model === undefined || adapted.issues.length > 0) return adapted;
  const { info } = adapted;
  if (model === ownModel) return asOwnModel(info);
  const known = models.get(model);
  if (known === undefined) {
    return {
      info,
      issues: [unknownName('model', model, [ownModel, ...models.keys()], ['workload', 'model'])],
    };
  }
  const vocabulary = Object.keys(known.vocabulary ?? {});
  const strangers = (info.operations ?? []).filter(
    (name) => vocabulary.length > 0 && !vocabulary.includes(name),
  );
  return {
    info: { ...info, model, checks: ['linearizable', ...info.checks] },
    issues: strangers.slice(0, 1).map((name) => ({
      ...unknownName('operation', name, vocabulary, ['workload', 'requests', name]),
      at: 'key',
    })),
  };
}

function misplacedKeys({ name, takesRequests }: Workload, given: ModelSettings): Issue[] {
  const unsupported = (key: string, message: string, hint: string): Issue => ({
    path: ['workload', key],
    code: 'unsupported',
    message,
    hint,
  });
  const hasOtherModel = given.model !== undefined && given.model !== ownModel;
  if (!takesRequests) {
    const [key] = [...keysIn(given, requestKeys), ...(hasOtherModel ? ['model'] : [])];
    const hint =
      key === 'model'
        ? 'it has one already; only model: self can replace that'
        : 'those of http and machines do';
    if (key !== undefined) return [unsupported(key, `the workload "${name}" has no ${key}`, hint)];
  }
  if (given.model === ownModel) return [];
  return keysIn(given, { ...ownModelKeys, observe: true, ...(hasOtherModel && { run: true }) }).map((key) =>
    unsupported(key, `${key} needs the system as its own model`, 'write model: self'),
  );
}

function withRequests(
  workload: Workload,
  given: ModelSettings,
  machines: readonly string[] | undefined,
): Adapted {
  const path = ['workload', 'requests'];
  if (given.openapi !== undefined) {
    const message = 'openapi can only be written in a scenario file or a test';
    return { info: workload, issues: [{ path: ['workload', 'openapi'], code: 'unsupported', message }] };
  }
  const hasRequests = Object.keys(given.requests ?? {}).length > 0;
  if (hasRequests === (given.run !== undefined)) {
    const issue: Issue = hasRequests
      ? { path, at: 'key', code: 'conflict', message: 'a workload has either requests or run' }
      : { path, code: 'missing', message: 'requests are missing', hint: 'write get: GET http://api:8080/' };
    return { info: workload, issues: [issue] };
  }
  const unused =
    given.run === undefined
      ? []
      : keysIn(given, { headers: true, variables: true, setup: true, login: true });
  const malformed = [
    ...unused.map(
      (key): Issue => ({
        path: ['workload', key],
        at: 'key',
        code: 'conflict',
        message: `with run, ${key} belongs in the module`,
      }),
    ),
    ...shapeIssues(given),
  ];
  if (malformed.length > 0) return { info: workload, issues: malformed };
  const plan = planRequests(given);
  const steps = plan.flows.flatMap((flow) => flow.steps);
  const issues = planIssues(plan, machines);
  const hasReads = plan.observe.length > 0 || steps.some(isReadRequest);
  if (given.consistency === 'eventual' && hasRequests && !hasReads) {
    const message = 'only the final state is compared, but no request reads it';
    issues.push({
      path: ['workload', 'consistency'],
      code: 'no-effect',
      message,
      hint: 'write observe: [GET /items]',
    });
  }
  return {
    info: hasRequests ? { ...workload, operations: steps.map(({ name }) => name) } : workload,
    issues,
  };
}

function asOwnModel(workload: Workload): Adapted {
  if (workload.performer === undefined) {
    const message = `the workload "${workload.name}" cannot repeat its operations one at a time`;
    const hint = 'give it a performer';
    return { info: workload, issues: [{ path: ['workload', 'model'], code: 'unsupported', message, hint }] };
  }
  // Clients are idle in the recovery phase, and the other checks of a protocol's workload expect long histories.
  const others = workload.takesRequests ? workload.checks.filter((name) => name !== 'progress') : [];
  return { info: { ...workload, model: ownModel, checks: [serialEquivalenceCheck, ...others] }, issues: [] };
}

/** Whether the clients do something before the run proper, during which no fault begins. */
export const hasSetUp = ({ model, setup, login, run }: ModelSettings): boolean =>
  model === ownModel || (setup ?? login ?? run) !== undefined;

/** Whether there are requests that can be wrong in ways that only their responses show. */
export const needsTrial = (settings: ModelSettings): boolean =>
  (settings.requests ?? settings.run) !== undefined &&
  (hasSetUp(settings) ||
    planRequests(settings).flows.some(({ steps }) =>
      steps.some(({ capture }) => Object.keys(capture).length > 0),
    ));
