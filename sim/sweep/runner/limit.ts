/** Limits the sweep of a service to some routes: to given ones, or to those whose code has changed. */
import { readFileSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { propertiesOf } from '../../check/plain.ts';
import { readYaml } from '../../engine/scenario/notation/yaml.ts';
import { relativePath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import type { RequestSettings } from '../../web/http/requests/notation.ts';
import { planRequests, type RequestTemplate, stepsOf } from '../../web/http/requests/plan.ts';
import { isSelected } from '../../web/http/requests/routes.ts';
import { type Affected, affectedBy } from '../../web/routes/changes/affected.ts';
import { type ChangedFile, changedSince } from '../../web/routes/changes/git.ts';
import type { Loaded } from '../load/load.ts';
import { learntFileOf } from '../load/scenario-files.ts';
import { runOne } from './one-run.ts';

const settingsOf = ({ scenario }: Loaded): RequestSettings => scenario.workload.settings ?? {};

/** The requests among which a sweep can choose. */
export const requestsOf = (loaded: Loaded): RequestTemplate[] =>
  stepsOf(planRequests(settingsOf(loaded))).filter((step) => isSelected(step, settingsOf(loaded)));

/** The scenario with `routes` set to the names of some of its requests. */
export function limitedTo(loaded: Loaded, names: readonly string[]): Loaded {
  const routes = [...new Set(names)];
  const { workload } = loaded.scenario;
  const scenario = {
    ...loaded.scenario,
    workload: { ...workload, settings: { ...workload.settings, routes } },
  };
  const set = [...(loaded.set ?? []), `workload.routes=${JSON.stringify(routes)}`];
  return { ...loaded, scenario, set, hash: sha256(JSON.stringify(scenario)) };
}

const isCode = ({ file }: ChangedFile): boolean => /\.[cm]?[jt]sx?$/.test(file);

/** Files that cannot change what a program does, unless it loads them. Nor can reports and logs that git does not track. */
const harmless = {
  tracked:
    /\.(md|png|jpe?g|gif|svg|(test|spec)\.[cm]?[jt]sx?)$|(^|\/)(\.(github|skerry|gitignore)|LICENSE)(\/|$)/,
  untracked: /\.(json|journal|xml|html|log|txt|tgz)$|(^|\/)node_modules(\/|$)/,
};

/**
 * The requests that the changes since a git revision can affect. If any of them is in the code, this starts the service in a worker of
 * its own, and sends each request once.
 * @throws UsageError there is no repository, or no such revision in it
 */
export async function affectedSince(loaded: Loaded, revision: string): Promise<Affected> {
  const folder = realpathSync(dirname(loaded.file));
  const isOneOf = (paths: readonly string[]) => (changed: ChangedFile) =>
    paths.some((path) => resolve(folder, path) === changed.file);
  const name = relativePath(dirname(loaded.file), loaded.file);
  const [isScenario, isLoaded] = [isOneOf([name, learntFileOf(name)]), isOneOf(loaded.modules)];
  const isHarmless = (changed: ChangedFile) => {
    const path = relativePath(folder, changed.file);
    const isRegression =
      /\.ya?ml$/.test(path) &&
      [changed.after(), changed.before()].some((text) => propertiesOf(rootOf(text)).regression);
    return (
      harmless.tracked.test(path) || (!changed.isTracked && harmless.untracked.test(path)) || isRegression
    );
  };
  const changes = changedSince(revision, folder).filter(
    (changed) => isLoaded(changed) || !isHarmless(changed),
  );

  const edited: string[] = [];
  for (const changed of changes.filter((other) => !isCode(other))) {
    const entries = isScenario(changed) ? changedEntries(changed) : undefined;
    if (entries === undefined) return { everything: { file: changed.file } };
    edited.push(...entries);
  }
  const all = requestsOf(loaded);
  const ofScenario = all.flatMap(({ name: request, path }) =>
    edited.includes(String(path[2])) ? request : [],
  );
  const code = changes.filter(isCode);
  if (code.length === 0) return { requests: ofScenario };

  const { trace } = await runOne(loaded, { seed: '1', tracesCode: true }, {});
  const foreign = code.find(({ file }) => trace?.files[file] === undefined);
  if (foreign !== undefined) return { everything: { file: foreign.file } };
  const oldTexts = new Map(code.map((changed) => [changed.file, changed.before()]));
  const affected = affectedBy(oldTexts, trace!, (file) => readFileSync(file, 'utf8'));
  if ('everything' in affected) return affected;
  // Nothing is known about the code of a request that could not be sent.
  const unsent = all.flatMap(({ name: request }) => (trace!.requests.includes(request) ? [] : request));
  return { requests: [...ofScenario, ...affected.requests, ...unsent] };
}

const rootOf = (text: string): unknown => readYaml(text, '').source.root;

/** The entries of `requests` that a change of a scenario file has added or altered. Undefined if it concerns the other ones, too. */
export function changedEntries({
  before,
  after,
}: Pick<ChangedFile, 'before' | 'after'>): string[] | undefined {
  const partsOf = (text: string) => {
    const { workload, ...others } = propertiesOf(rootOf(text));
    const { requests = {}, variables = {}, leftOut, unsent, ...rest } = propertiesOf(workload);
    return {
      requests: propertiesOf(requests),
      variables: propertiesOf(variables),
      shared: [others, rest, leftOut],
    };
  };
  const [old, now] = [partsOf(before()), partsOf(after())];
  const differ = (part: 'requests' | 'variables', name: string) =>
    !isDeepStrictEqual(old[part][name], now[part][name]);
  // A route that loses its request or its place in `leftOut` is only reported by a whole sweep.
  const isShared =
    !isDeepStrictEqual(old.shared, now.shared) ||
    Object.keys(old.variables).some((name) => differ('variables', name)) ||
    Object.keys({ ...old.requests, ...now.requests }).some(
      (name) => !now.requests[name] && differ('requests', name),
    );
  return isShared ? undefined : Object.keys(now.requests).filter((name) => differ('requests', name));
}
