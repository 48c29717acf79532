/** What the owner's part of a scenario means for learning. */
import { z } from 'zod';
import { asRequest } from '../../http/requests/local-steps.ts';
import {
  type FullStep,
  type RequestSettings,
  requestKeys,
  type SetUpStep,
} from '../../http/requests/notation.ts';
import { type DataMap, isMap } from '../../scenario/notation/source.ts';
import type { SignIn } from '../knowledge.ts';
import { learntStep } from '../sign-in/entry.ts';

const withoutNulls = (map: unknown): DataMap =>
  Object.fromEntries(Object.entries(isMap(map) ? map : {}).filter(([, value]) => value !== null));

/** The keys of a scenario's workload, without those that `null` removes. Undefined if one of them is invalid. */
export function settingsOf({ workload }: DataMap): RequestSettings | undefined {
  const settings = withoutNulls(workload);
  for (const key of ['requests', 'headers', 'variables', 'leftOut', 'unsent'])
    if (isMap(settings[key])) settings[key] = withoutNulls(settings[key]);
  // An entry without `request` or `flow` changes a learnt one, and is only complete together with that.
  for (const [name, entry] of Object.entries(settings.requests ?? {}))
    if (isMap(entry) && !('request' in entry || 'flow' in entry)) delete (settings.requests as DataMap)[name];
  return z.object(requestKeys).safeParse(settings).success ? settings : undefined;
}

/** The steps of each entry of `requests`. */
export const flowsIn = ({ requests = {} }: RequestSettings): Record<string, FullStep[]> =>
  Object.fromEntries(
    Object.entries(requests).map(([name, written]) => [
      name,
      [Object(written).flow ?? written].flat().map(asRequest),
    ]),
  );

/** If the owner has written `setup` or `login`, clients sign in as the whole scenario says. Otherwise only the owner's headers are kept. */
export function writtenSignIn(written: RequestSettings, earlier: RequestSettings): SignIn {
  const isWritten = written.setup !== undefined || written.login !== undefined;
  const { setup = [], login = [] } = isWritten ? { ...earlier, ...written } : {};
  const requestsOf = (stage: string, steps: readonly SetUpStep[]) =>
    steps.map((step, at) => learntStep(asRequest(step), stage + at));
  const headers = Object.entries({ ...(isWritten && earlier.headers), ...written.headers });
  return {
    account: isWritten ? 'written' : 'missing',
    setup: requestsOf('setup', setup),
    login: requestsOf('login', login),
    headers: Object.fromEntries(headers.map(([name, value]) => [name, String(value)])),
    variables: Object.fromEntries(
      Object.entries(written.variables ?? {}).map(([name, pool]) => [
        name,
        Array.isArray(pool) ? pool[0] : pool.min,
      ]),
    ),
    ...{ renewal: [], identity: {}, refusals: [] },
  };
}
