/** Reads the hand-written part of a scenario, so that `skerry init` respects the owner's requests and sign-in steps while it learns. */

import * as z from 'zod';
import { isMap, propertiesOf } from '../../../../sim/check/plain.ts';
import type { DataMap } from '../../../../sim/engine/scenario/notation/source.ts';
import { asRequest } from '../../../../sim/http/requests/local-steps.ts';
import {
  type FullStep,
  firstTargetOf,
  type RequestSettings,
  requestKeys,
  type SetUpStep,
  stepsIn,
  type WrittenStep,
} from '../../../../sim/http/requests/notation.ts';
import { fillJson, variablesIn } from '../../../../sim/http/template.ts';
import { mergePatch } from '../../../../sim/sweep/extends.ts';
import { routeKeys } from '../../../routes/notation.ts';
import type { SignIn } from '../knowledge.ts';
import { learntStep } from '../sign-in/entry.ts';
import type { ChangedRequests } from './workload.ts';

const withoutNulls = (map: unknown): DataMap =>
  Object.fromEntries(Object.entries(isMap(map) ? map : {}).filter(([, value]) => value !== null)) as DataMap;

/** The keys of a scenario's workload, without those that `null` removes. Undefined if one of them is invalid. */
export function settingsOf({ workload }: DataMap): RequestSettings | undefined {
  const settings = withoutNulls(workload);
  for (const key of ['requests', 'headers', 'variables', 'leftOut', 'unsent'])
    if (isMap(settings[key])) settings[key] = withoutNulls(settings[key]);
  // An entry without `request` or `flow` changes a learnt one, and is only complete together with that.
  for (const [name, entry] of Object.entries(settings.requests ?? {}))
    if (isMap(entry) && !('request' in entry || 'flow' in entry)) delete (settings.requests as DataMap)[name];
  return z.object({ ...requestKeys, ...routeKeys }).safeParse(settings).success ? settings : undefined;
}

/** Puts a prefix before the path of a step, unless it has a whole URL. */
export const prefixed =
  (prefix: string) =>
  (step: FullStep): FullStep => ({ ...step, request: step.request.replace(/^(\S+ )(?=\/)/, `$1${prefix}`) });

/** The path that the target adds to each request, such as `/api`. */
export const basePathOf = (settings: RequestSettings): string =>
  (firstTargetOf(settings) ?? '').replace(/^\w+:\/\/[^/]*|\/$/g, '');

/** @param scenario what the owner has written */
export function changedRequests(scenario: DataMap, earlier: RequestSettings): ChangedRequests {
  const changes = propertiesOf(propertiesOf(scenario.workload).requests);
  const complete = settingsOf(scenario)?.requests ?? {};
  return Object.fromEntries(
    Object.entries(flowsIn(earlier))
      .filter(([name]) => name in changes && !(name in complete))
      .map(([name, steps]) => {
        const patched = (step: FullStep) =>
          mergePatch(
            structuredClone(step) as unknown as DataMap,
            changes[name] as DataMap,
          ) as unknown as FullStep;
        return [
          name,
          {
            earlier: steps,
            steps: changes[name] === null ? [] : steps.map(patched),
          },
        ];
      }),
  );
}

/** The steps of each entry of `requests`, with whole paths. */
export const flowsIn = ({ requests = {}, ...settings }: RequestSettings): Record<string, FullStep[]> =>
  Object.fromEntries(
    Object.entries(requests).map(([name, written]) => [
      name,
      [(propertiesOf(written).flow ?? written) as WrittenStep | WrittenStep[]]
        .flat()
        .map(asRequest)
        .map(prefixed(basePathOf(settings))),
    ]),
  );

/**
 * Builds the sign-in from what the owner has written. If that has `setup` or `login`, it is merged over the `earlier`, learnt settings.
 * Otherwise there are no sign-in steps, and only the owner's headers and variables are kept.
 */
export function writtenSignIn(written: RequestSettings, earlier: RequestSettings): SignIn {
  const isWritten = written.setup !== undefined || written.login !== undefined;
  const { setup = [], login = [] } = isWritten ? { ...earlier, ...written } : {};
  const requestsOf = (stage: string, steps: readonly SetUpStep[]) =>
    steps.map((step, at) => learntStep(prefixed(basePathOf(written))(asRequest(step)), stage + at));
  const headers = Object.entries({ ...(isWritten && earlier.headers), ...written.headers });
  return {
    account: isWritten ? 'written' : 'missing',
    setup: requestsOf('setup', stepsIn(setup)),
    login: requestsOf('login', login),
    headers: Object.fromEntries(headers.map(([name, value]) => [name, String(value)])),
    variables: firstValuesOf(written),
    ...{ renewal: [], identity: {}, refusals: [] },
  };
}

/** The previously learnt steps, preceded by the owner's edited versions. Variables with a pool of values are filled in with the first. */
export function earlierSteps(scenario: DataMap, earlier: RequestSettings): FullStep[] {
  const changed = Object.values(changedRequests(scenario, earlier)).flatMap(({ steps }) => steps);
  const values = firstValuesOf(earlier);
  return [...changed, ...Object.values(flowsIn(earlier)).flat()].map((step) =>
    variablesIn(step).some((name) => name in values) ? (fillJson(step, values) as FullStep) : step,
  );
}

const firstValuesOf = ({ variables = {} }: RequestSettings) =>
  Object.fromEntries(
    Object.entries(variables).map(([name, pool]) => [name, Array.isArray(pool) ? pool[0] : pool.min]),
  );
