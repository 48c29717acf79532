/** Turns a scenario and the arguments of `skerry try` into a workload. The scenario needs nothing but its machines. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { hintFor } from '../../sim/check/names/nearest.ts';
import { isMap, propertiesOf } from '../../sim/check/plain.ts';
import { check } from '../../sim/engine/scenario/notation/issues.ts';
import type { DataMap, Draft } from '../../sim/engine/scenario/notation/source.ts';
import { readYaml } from '../../sim/engine/scenario/notation/yaml.ts';
import type { Issue } from '../../sim/engine/scenario/problem.ts';
import { requestIssues } from '../../sim/http/requests/issues.ts';
import { type RequestSettings, requestKeys } from '../../sim/http/requests/notation.ts';
import { badScenarios, UsageError } from '../../sim/platform/usage-error.ts';
import { textIn } from '../../sim/programs/commands/files.ts';
import { readDraft, withBases, writtenBases } from '../../sim/sweep/load/drafts.ts';
import { type Loaded, loadScenario } from '../../sim/sweep/load/load.ts';
import { learntFileOf } from '../../sim/sweep/load/scenario-files.ts';
import { loadable } from '../loadable.ts';

export interface TryPlan {
  readonly loaded: Loaded;
  /** The scenario's own settings, with a further entry under `requests` for each request that was written out. It may lack a target. */
  readonly settings: RequestSettings;
  /** The entries to send, in order. */
  readonly names: readonly string[];
  /** Those that the scenario itself has. */
  readonly listed: readonly string[];
}

/** Faults, checks and models have no say in a single try, so mistakes in them do not stand in its way. */
const kept = {
  scenario: ['machines', 'date', 'limits'],
  workload: [
    'target',
    'headers',
    'variables',
    'setup',
    'login',
    'requests',
    'run',
    'clients',
    'keys',
    'timeout',
  ],
};

const only = (map: unknown, keys: readonly string[]): DataMap =>
  Object.fromEntries(Object.entries(isMap(map) ? map : {}).filter(([key]) => keys.includes(key))) as DataMap;

/**
 * @param requests each is a line, a map or a list in YAML, or the name of an entry under `requests`
 * @throws UsageError the scenario or a request is invalid
 */
export async function planTry(file: string, requests: readonly string[]): Promise<TryPlan> {
  const draft = await draftOf(file);
  if (draft.problems.length > 0) throw badScenarios(draft.problems);
  const root = only(draft.source.root, kept.scenario);
  const machines = Object.keys(propertiesOf(root.machines));
  if (machines.length === 0)
    throw new UsageError(`${file} has no machines to send requests to`, 'skerry init writes them.');
  const workload = only(propertiesOf(draft.source.root).workload, kept.workload);
  const listed = Object.keys(propertiesOf(workload.requests));
  // Each request is sent once, to the first server of a cluster, and its response is shown as it is.
  if (Array.isArray(workload.target)) workload.target = workload.target[0]!;
  for (const entry of Object.values(propertiesOf(workload.requests)).filter(isMap))
    for (const key of ['refused', 'leader', 'missing']) delete (entry as DataMap)[key];
  const names = requests.map((text, at) => (listed.includes(text) ? text : `request ${at + 1}`));
  const added = Object.fromEntries(
    names.flatMap((name, at) => (listed.includes(name) ? [] : [[name, entryOf(requests[at]!, listed)]])),
  );
  // The port is found in the run. Until then, these stand in for what is missing.
  const standIns = {
    target: `http://${machines[0]}`,
    ...(workload.run === undefined && { requests: { home: 'GET /' } }),
  };
  if (listed.length === 0) delete workload.requests;
  draft.source.root = {
    schema: 1,
    name: 'try',
    ...root,
    workload: { ...standIns, ...workload, model: 'self' },
  };
  const loading = await loadScenario([loadable], file, { draft });
  if (!loading.ok) throw badScenarios(loading.problems);
  const spec = loading.loaded.scenario.workload;
  const { target, run: _, ...given }: RequestSettings = spec.settings ?? {};
  const settings = { ...given, requests: { ...(listed.length > 0 && given.requests), ...added } };
  const [issue] =
    requests.length === 0 ? [] : requestIssues({ ...spec, settings: { ...settings, target } }, machines);
  if (issue !== undefined) throw invalid(requests[names.indexOf(String(issue.path[2]))] ?? '', issue);
  return {
    loaded: loading.loaded,
    names,
    listed,
    settings: { ...settings, ...(workload.target !== undefined && { target }) },
  };
}

/** The scenario with all that it extends, except a learnt file that has not been written yet. */
async function draftOf(file: string): Promise<Draft> {
  if (!/\.(ya?ml|json)$/.test(file)) return readDraft(file);
  const draft = readYaml(textIn(file), file);
  return withBases(
    draft,
    dirname(file),
    [],
    existsSync(learntFileOf(file)) ? undefined : writtenBases(draft, file),
  );
}

function entryOf(text: string, listed: readonly string[]): NonNullable<RequestSettings['requests']>[string] {
  if (/^[\w-]*$/.test(text))
    throw new UsageError(
      `the scenario has no request called "${text}"`,
      listed.length === 0
        ? undefined
        : hintFor(text, listed)?.replace(/^./, (letter) => letter.toUpperCase()),
      `To write a request out: skerry try 'POST /orders {"item":1}'`,
    );
  const yaml = /^\s*[{[-]|^\w+:\s/.test(text) ? readYaml(text, '') : undefined;
  const { data, issues } = check(requestKeys.requests, { request: yaml ? yaml.source.root : text }, []);
  const [problem] = [...(yaml?.problems ?? []), ...issues];
  if (problem !== undefined) throw invalid(text, problem);
  return (data as NonNullable<RequestSettings['requests']>).request!;
}

const invalid = (text: string, { message, hint }: Pick<Issue, 'message' | 'hint'>): UsageError =>
  new UsageError(
    `'${text}' cannot be sent: ${message}`,
    hint?.replace(/^./, (letter) => letter.toUpperCase()),
  );
