/** What can be wrong with the requests of a scenario as a whole. */

import { entryNamedBy, sharedNameOf } from '../../engine/scenario/hosts.ts';
import { postgresPrimaries } from '../../engine/scenario/invariants.ts';
import { jsonPathProblem } from '../../engine/scenario/json-path.ts';
import type { Machines } from '../../engine/scenario/machines/spec.ts';
import { unknownName } from '../../engine/scenario/notation/issues.ts';
import { needsSelfModel } from '../../engine/scenario/notation/workload-model.ts';
import type { Issue, ProblemDetails } from '../../engine/scenario/problem.ts';
import type { WorkloadSpec } from '../../engine/scenario/scenario.ts';
import { isComparedSerially } from '../../engine/scenario/self-model.ts';
import { escapeHint, fillText, templateProblem } from '../template.ts';
import type { RequestSettings } from './notation.ts';
import {
  builtInVariables,
  isKeyValueStore,
  planRequests,
  type RequestPlan,
  type RequestTemplate,
} from './plan.ts';

/** The mistakes in the requests of a workload. `machines` are the names in the scenario's section of that name. */
export function requestIssues(spec: WorkloadSpec, machines: readonly string[], entries?: Machines): Issue[] {
  const settings: RequestSettings = spec.settings ?? {};
  const malformed = [...keyIssues(settings, spec), ...shapeIssues(settings)];
  if (malformed.length > 0) return malformed;
  const plan = planRequests(settings);
  const steps = plan.flows.flatMap((flow) => flow.steps);
  if ((spec.options.writes ?? 'overwrite') !== 'overwrite' && !isKeyValueStore(plan, spec)) {
    const message = 'writes only applies to the model kv, with {key} in every request';
    return [atKey(['workload', 'writes'], { code: 'no-effect', message, hint: 'remove it' })];
  }
  return [
    // Allow `localhost` only for a cluster, whose nodes can be told apart by port. The replicas of an application all use the same port.
    ...planIssues(plan, hasModel(spec) ? [...machines, 'localhost'] : machines),
    ...[...plan.setup, ...plan.login]
      .filter(({ local }) => local?.kind === 'sql' && entries && postgresPrimaries(entries).length === 0)
      .map(({ path }): Issue => {
        const hint = 'with SQLite, add the rows in your seed data';
        return {
          path,
          code: 'unsupported',
          message: 'sql cannot run, because the scenario has no Postgres',
          hint,
        };
      }),
    ...[...steps, ...plan.observe].flatMap((step) => designIssues(step, spec)),
    ...[...plan.setup, ...plan.login].flatMap((step) => meaningIssues(step, false)),
    ...[...steps, ...plan.observe].flatMap((step) => meaningIssues(step, hasModel(spec))),
  ];
}

/** An issue with the last key of a path, rather than with its value. */
const atKey = (path: Issue['path'], details: ProblemDetails): Issue => ({ path, at: 'key', ...details });

const hasModel = (spec: WorkloadSpec): boolean => spec.model !== undefined && !isComparedSerially(spec);

/** Reports `refused`, `missing` and `leader` on requests where they would have no effect. */
function meaningIssues({ meanings = {}, path, variables }: RequestTemplate, isOfModel: boolean): Issue[] {
  const isWrite = variables.includes('value') || variables.includes('to');
  return Object.keys(meanings).flatMap((key): Issue[] => {
    if (isOfModel && !(key === 'missing' && isWrite)) return [];
    const message = `${key} only applies to ${isOfModel ? 'a read' : 'the operations of a model such as kv'}`;
    return [atKey([...path, key], { code: 'no-effect', message, hint: 'remove it' })];
  });
}

/** Reports `stale` and `background` on requests where they would have no effect. */
function designIssues({ accepted = {}, isRead, path }: RequestTemplate, spec: WorkloadSpec): Issue[] {
  const declared = {
    stale: accepted.staleUs !== undefined,
    background: accepted.isBackground,
  };
  return Object.entries(declared).flatMap(([key, isDeclared]): Issue[] => {
    if (!isDeclared) return [];
    // A `background` duration is also allowed without a model, because background work is then still tracked to check invariants.
    const isAboutRest =
      key === 'background' && accepted.backgroundUs !== undefined && spec.model === undefined;
    if (!isComparedSerially(spec) && !isAboutRest) return [{ ...needsSelfModel(key), path: [...path, key] }];
    if (isRead === (key === 'stale')) return [];
    const [wanted, actual] = isRead ? ['write', 'read'] : ['read', 'write'];
    const message = `${key} applies to a ${wanted}, but this request is a ${actual}`;
    const hint = `move it to the ${wanted}, or write read: ${!isRead}`;
    return [atKey([...path, key], { code: 'no-effect', message, hint })];
  });
}

/** Keys that are missing, or that do not fit together. */
function keyIssues(settings: RequestSettings, spec: WorkloadSpec): Issue[] {
  const { requests = {}, run } = settings;
  if (run !== undefined && hasModel(spec)) return [needsSelfModel('run')];
  if (Array.isArray(settings.target) && (isComparedSerially(spec) || run !== undefined)) {
    const message = `a list of targets does not work with ${run === undefined ? 'model: self' : 'run'}`;
    const hint = 'write one URL; a name such as api stands for all replicas';
    return [{ path: ['workload', 'target'], code: 'conflict', message, hint }];
  }
  const path = ['workload', 'requests'];
  const hasRequests = Object.keys(requests).length > 0;
  if (run === undefined) {
    const hint = 'write get: GET http://api:8080/';
    return hasRequests ? [] : [{ path, code: 'missing', message: 'requests are missing', hint }];
  }
  if (hasRequests)
    return [atKey(path, { code: 'conflict', message: 'a workload cannot have both requests and run' })];
  return ['headers', 'variables', 'setup', 'login']
    .filter((key) => key in settings)
    .map((key) =>
      atKey(['workload', key], { code: 'conflict', message: `with run, ${key} belongs in the module` }),
    );
}

/** Mistakes in the way in which a single entry is written. A plan can only be made without them. */
function shapeIssues({ requests = {}, variables = {} }: RequestSettings): Issue[] {
  const entries = Object.entries(requests).flatMap(([name, written]): Issue[] => {
    if (typeof written === 'string' || Array.isArray(written)) return [];
    const path = ['workload', 'requests', name];
    if (written.flow === undefined) {
      const hint = 'write request: GET /items';
      return written.request === undefined
        ? [{ path, code: 'missing', message: 'request is missing', hint }]
        : [];
    }
    return Object.keys(written)
      .filter((key) => key !== 'flow' && key !== 'weight')
      .map((key) => {
        const message = `${key} must be set on an individual request in the flow`;
        return atKey([...path, key], { code: 'conflict', message });
      });
  });
  const pools = Object.entries(variables).flatMap(([name, pool]): Issue[] => {
    const path = ['workload', 'variables', name];
    if (builtInVariables.includes(name)) {
      const message = `the variable "${name}" is built in`;
      return [atKey(path, { code: 'reserved-key', name, message, hint: 'choose another name' })];
    }
    const isEmpty = !Array.isArray(pool) && pool.max < pool.min;
    return isEmpty ? [{ path, code: 'out-of-range', min: pool.min, message: 'max is less than min' }] : [];
  });
  return [...entries, ...pools];
}

/** The mistakes that only show once the requests are put in order. `machines` are the names that a URL may have as its host. */
function planIssues(plan: RequestPlan, machines: readonly string[]): Issue[] {
  const { setup, login, flows, observe } = plan;
  const known = new Set([...builtInVariables, ...Object.keys(plan.pools)]);
  const issues: Issue[] = [];
  const check = (request: RequestTemplate) => {
    const unknown = request.variables.filter((name) => !known.has(name));
    issues.push(...unknown.map((name) => unknownVariable(name, [...known], request.path)));
    const { url, headers, body, json, form, resultAt } = request;
    const wrongPath =
      templateProblem([url, headers, body, json, form]) ??
      (resultAt === undefined ? undefined : jsonPathProblem(fillText(resultAt, { key: 'a' })));
    if (wrongPath !== undefined) issues.push({ ...wrongPath, path: request.path });
    issues.push(...bodyIssues(request), ...urlIssues(request, plan.target, machines));
  };
  const learn = ({ capture }: RequestTemplate) => {
    for (const name of Object.keys(capture)) known.add(name);
  };
  for (const request of [...setup, ...login]) {
    check(request);
    learn(request);
  }
  const steps = flows.flatMap((flow) => flow.steps);
  steps.forEach(learn);
  [...steps, ...observe].forEach(check);
  if (flows.length > 0 && flows.every(({ weight }) => weight === 0)) {
    issues.push({
      path: ['workload', 'requests'],
      code: 'no-effect',
      message: 'every request has a weight of 0',
    });
  }
  return [...plan.targets.flatMap((url) => hostIssues(url, ['workload', 'target'], machines)), ...issues];
}

function unknownVariable(name: string, known: readonly string[], path: Issue['path']): Issue {
  const issue = unknownName('variable', name, known, path);
  return { ...issue, hint: [issue.hint, escapeHint].filter(Boolean).join('; ') };
}

function bodyIssues({ body, json, form, method, path }: RequestTemplate): Issue[] {
  const bodies = [body, json, form].filter((content) => content !== undefined).length;
  if (bodies > 1)
    return [
      { path, code: 'conflict', message: 'a request can have only one body: inline, as json, or as form' },
    ];
  const mayHaveOne = method !== 'GET' && method !== 'HEAD';
  return bodies === 0 || mayHaveOne
    ? []
    : [{ path, code: 'conflict', message: `a ${method} request cannot have a body` }];
}

function urlIssues({ url, path }: RequestTemplate, target: string, machines: readonly string[]): Issue[] {
  if (url.startsWith('/')) {
    const hint = `write target: http://${machines[0] ?? 'api'}:8080 in the workload`;
    return [{ path, code: 'missing', message: 'this URL does not name a machine', hint }];
  }
  // A variable may stand for a name or for a port.
  if (/^https?:/.test(url) && !['a', '1'].some((value) => URL.canParse(url.replace(/\{[^{}]*\}/g, value))))
    return [{ path, code: 'invalid-value', expected: ['a URL'], message: `${url} is not a valid URL` }];
  return target !== '' && url.startsWith(target) ? [] : hostIssues(url, path, machines);
}

/** Reports a URL whose host is not one of the scenario's machines, since every request to it would be refused. */
function hostIssues(url: string, path: Issue['path'], machines: readonly string[]): Issue[] {
  const host = /^https?:\/\/([a-z][\w.-]*)/i.exec(url)?.[1]?.toLowerCase();
  if (host === undefined) return [];
  const name = host.replace(/\.$/, '');
  if (machines.includes(entryNamedBy(name, machines)) || machines.map(sharedNameOf).includes(name)) return [];
  return [unknownName('machine', host, machines, path)];
}
