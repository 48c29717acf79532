/** An update that always sends the same values soon stores what is there already. No read can be stale after that, so one of them must vary. */
import { variablesIn } from '../../http/template.ts';
import { freshVariables } from '../../http/workload/variables.ts';
import { holdsFields, type RequestField } from './fields.ts';
import { freeName, isPassword, nounOf, wordsOf } from './names.ts';
import { effectsOf } from './reaction.ts';
import type { RequestAttempt, RequestSearch } from './search.ts';
import type { TrialSession } from './session.ts';
import { looksLikeReference } from './sources.ts';

const attemptsMax = { field: 3, request: 6 };

/** Lets a field of a working update alternate between its value and another that the route has accepted, unless one varies already. */
export async function withVaryingValue(
  search: RequestSearch,
  session: TrialSession,
  found: RequestAttempt,
): Promise<RequestAttempt> {
  const { fields } = search;
  const { knowledge, probe } = session;
  // The search may have ended with other values than those that have worked.
  if (
    JSON.stringify({ ...found.step, ...fields.step, headers: found.step.headers }) !==
    JSON.stringify({ ...found.step, headers: found.step.headers })
  )
    return found;
  const isStored = ({ name }: RequestField) =>
    fields.route.method !== 'POST' ||
    probe.columns.some(
      (column) => found.seen.updated.includes(column.table) && nounOf(column.name) === nounOf(name),
    );
  const stored = fields.sent.filter(
    (field) =>
      field.path[0] === 'body' &&
      !holdsFields(field.value) &&
      session.sourcesIn(field.value).length === 0 &&
      !looksLikeReference(fields.referenceOf(field)) &&
      !isPassword(field.name) &&
      isStored(field),
  );
  if (stored.some(({ value }) => variablesIn(value).length > 0)) return found;
  // A flag is the likeliest to change what a request means.
  const isFlag = ({ value }: RequestField) => Number(typeof value === 'boolean');
  const choices = stored
    .sort((left, right) => isFlag(left) - isFlag(right))
    .flatMap((field) =>
      fields
        .alternativesTo(field)
        .slice(0, attemptsMax.field)
        .map((other) => ({ field, value: field.value, other })),
    );
  for (const { field, value, other } of choices.slice(0, attemptsMax.request)) {
    field.value = other;
    const { works, seen } = await search.attempt();
    field.value = value;
    if (!works || effectsOf(seen).length < effectsOf(found.seen).length) continue;
    const taken = [...freshVariables, 'key', 'client', ...knowledge.pools.keys()];
    const variable = freeName(wordsOf(field.name).replaceAll(' ', '-'), taken);
    const isTemplate = variablesIn(other).length > 0;
    if (!isTemplate) knowledge.pools.set(variable, [value, other]);
    field.value = isTemplate ? other : `{${variable}}`;
    // This also puts the first value back.
    const varied = await search.attempt();
    return varied.works ? { ...varied, variants: found.variants ?? [] } : found;
  }
  return found;
}
