/** What the user's edits of a scenario mean for learning. */
import type { FullStep, RequestSettings, WrittenStep } from '../../http/requests/notation.ts';

import type { LearntRequest, SignIn } from '../knowledge.ts';
import type { UserEdits } from './edits.ts';

const settingsOf = (edits: UserEdits): RequestSettings =>
  Object.fromEntries(
    Object.entries(edits.document.toJS()?.workload ?? {}).filter(([, value]) => value !== null),
  );

const editedIn = <T>(
  edits: UserEdits,
  section: string,
  values: Readonly<Record<string, T>> = {},
): Record<string, T> =>
  Object.fromEntries(
    Object.entries(values).filter(([name]) => edits.at('workload', section, name).length > 0),
  );

/** The requests that the user has added or changed. The scenario must be valid. */
export function writtenFlows(edits: UserEdits): Record<string, FullStep[]> {
  const flows = Object.entries(editedIn(edits, 'requests', settingsOf(edits).requests));
  return Object.fromEntries(
    flows.map(([name, written]) => [name, [Object(written).flow ?? written].flat().map(fullStep)]),
  );
}

const fullStep = (written: WrittenStep): FullStep =>
  typeof written === 'string' ? { request: written } : written;

/** If the user has touched `setup` or `login`, clients sign in as those say. Otherwise only the user's headers are kept. */
export function writtenSignIn(edits: UserEdits): SignIn {
  const { setup = [], login = [], headers, variables = {} } = settingsOf(edits);
  const isWritten = ['setup', 'login'].some((key) => edits.at('workload', key).length > 0);
  const requestsOf = (stage: string, steps: readonly WrittenStep[]): LearntRequest[] =>
    (isWritten ? steps : []).map((written, at) => {
      const step = fullStep(written);
      const [method = '', path = ''] = step.request.split(/[ ?]/);
      return { id: `${method} ${path} #${stage}${at}`, route: { method, path }, step, read: [], changed: [] };
    });
  const kept = Object.entries((isWritten ? headers : editedIn(edits, 'headers', headers)) ?? {});
  return {
    account: isWritten ? 'written' : 'missing',
    setup: requestsOf('setup', setup),
    login: requestsOf('login', login),
    headers: Object.fromEntries(kept.map(([name, value]) => [name, String(value)])),
    variables: Object.fromEntries(
      Object.entries(variables).map(([name, pool]) => [name, Array.isArray(pool) ? pool[0] : pool.min]),
    ),
    ...{ renewal: [], identity: {}, refusals: [] },
  };
}
