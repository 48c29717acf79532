/** What can be wrong with the requests of a scenario as a whole. */
import { unknownName } from '../../scenario/issues.ts';
import type { Issue } from '../../scenario/problem.ts';
import { builtInVariables, type RequestPlan, type RequestTemplate } from './plan.ts';
import type { RequestSettings } from './notation.ts';

/** Mistakes in the way in which a single entry is written. A plan can only be made without them. */
export function shapeIssues({ requests = {}, variables = {} }: RequestSettings): Issue[] {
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
      .map((key) => ({
        path: [...path, key],
        at: 'key',
        code: 'conflict',
        message: `${key} belongs to a request of the flow`,
      }));
  });
  const pools = Object.entries(variables).flatMap(([name, pool]): Issue[] => {
    const path = ['workload', 'variables', name];
    if (builtInVariables.includes(name)) {
      return [
        {
          path,
          at: 'key',
          code: 'reserved-key',
          name,
          message: `the variable "${name}" is built in`,
          hint: 'choose another name',
        },
      ];
    }
    const isEmpty = !Array.isArray(pool) && pool.max < pool.min;
    return isEmpty ? [{ path, code: 'out-of-range', min: pool.min, message: 'max is less than min' }] : [];
  });
  return [...entries, ...pools];
}

/** @param machines their names without numbers; undefined if requests may name any host */
export function planIssues(plan: RequestPlan, machines: readonly string[] | undefined): Issue[] {
  const { setup, login, flows, observe } = plan;
  const known = new Set([...builtInVariables, ...Object.keys(plan.pools)]);
  const issues: Issue[] = [];
  const check = (request: RequestTemplate) => {
    const unknown = request.variables.filter((name) => !known.has(name));
    issues.push(...unknown.map((name) => unknownName('variable', name, [...known], request.path)));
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
      message: 'every request has the weight 0',
    });
  }
  return [...hostIssues(plan.target, ['workload', 'target'], machines), ...issues];
}

function bodyIssues({ body, json, form, method, path }: RequestTemplate): Issue[] {
  const bodies = [body, json, form].filter((one) => one !== undefined).length;
  if (bodies > 1)
    return [
      { path, code: 'conflict', message: 'a request has only one body: in its line, as json, or as form' },
    ];
  const mayHaveOne = method !== 'GET' && method !== 'HEAD';
  return bodies === 0 || mayHaveOne
    ? []
    : [{ path, code: 'conflict', message: `a ${method} request has no body` }];
}

function urlIssues(
  { url, path }: RequestTemplate,
  target: string,
  machines: readonly string[] | undefined,
): Issue[] {
  if (url.startsWith('/')) {
    const hint = `write target: http://${machines?.[0] ?? 'api'}:8080 in the workload`;
    return [{ path, code: 'missing', message: 'this URL names no machine', hint }];
  }
  return target !== '' && url.startsWith(target) ? [] : hostIssues(url, path, machines);
}

/** Requests to names that are not machines, such as `localhost`, would all be refused. */
function hostIssues(url: string, path: Issue['path'], machines: readonly string[] | undefined): Issue[] {
  const host = /^https?:\/\/([a-z][a-z\d.-]*)/i.exec(url)?.[1]?.toLowerCase();
  if (host === undefined || machines === undefined || machines.includes(host.replace(/\d*\.?$/, '')))
    return [];
  return [unknownName('machine', host, machines, path)];
}
