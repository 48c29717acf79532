/**
 * Makes one field of an update request vary. An update that always sends the same values soon changes nothing, so stale reads would go
 * unnoticed.
 */

import { wordsOf } from '../../../../sim/http/guesses.ts';
import { variablesIn } from '../../../../sim/http/template.ts';
import { freshVariables } from '../../../../sim/http/workload/variables.ts';
import type { LearntRequest } from '../knowledge.ts';
import { withFields } from './fields.ts';
import { freeName, nounOf } from './names.ts';
import { effectsOf, hasWorked, type Reaction } from './reaction.ts';
import type { TrialSession } from './session.ts';

const attemptsMax = 6;

/**
 * Lets a field of a working update alternate between its value and another that the route has accepted, unless one varies already.
 * @param seen what the request has done
 */
export async function varyStoredValue(
  session: TrialSession,
  request: LearntRequest,
  seen: Reaction,
): Promise<void> {
  const { knowledge, inspector, signIn } = session;
  const stored = request.fields.filter(
    ({ path, value, alternatives }) =>
      path[0] === 'body' &&
      alternatives !== undefined &&
      session.sourcesIn(value).length === 0 &&
      (request.route.method !== 'POST' ||
        inspector.columns.some(
          ({ table, name }) => seen.updated.includes(table) && nounOf(name) === nounOf(path.at(-1)!),
        )),
  );
  if (stored.some(({ value }) => variablesIn(value).some((name) => name !== 'client'))) return;
  // Try booleans last, since flipping a flag is the most likely to change what the request means.
  const changes = stored
    .sort((left, right) => Number(typeof left.value === 'boolean') - Number(typeof right.value === 'boolean'))
    .flatMap((field) => field.alternatives!.map((other) => ({ field, other })))
    // Variables in a pool's values are not expanded, so a value that contains variables can only be replaced by another that does.
    .filter(({ field, other }) => variablesIn(field.value).length === 0 || variablesIn(other).length > 0);
  for (const { field, other } of changes.slice(0, attemptsMax)) {
    const stepWith = (value: unknown) => withFields(session, request, [{ ...field, value }]);
    const next = await session.attempt({ ...request, step: stepWith(other) });
    if (!hasWorked(next) || effectsOf(next).length < effectsOf(seen).length) continue;
    const taken = [
      ...freshVariables,
      'key',
      'client',
      ...knowledge.pools.keys(),
      ...Object.keys(signIn.variables ?? {}),
    ];
    const variable = freeName(
      wordsOf(field.path.at(-1)!)
        .replaceAll(' ', '-')
        .replace(/^(?![a-z])/, 'item'),
      taken,
    );
    const isTemplate = variablesIn(other).length > 0;
    if (!isTemplate) knowledge.pools.set(variable, [field.value, other]);
    request.step = stepWith(isTemplate ? other : `{${variable}}`);
    return;
  }
}
