/** An error that quotes a made-up value suggests that the service has looked that value up, whatever its field is called. */

import { distinctBy } from '../../../../sim/check/collections.ts';
import { guesses, wordsOf } from '../../../../sim/http/guesses.ts';
import { fillText, type Values, variablesIn } from '../../../../sim/http/template.ts';
import type { SentField, ValueSource } from '../knowledge.ts';
import { complaintsIn } from './complaints.ts';
import { nounOf } from './names.ts';
import type { Reaction } from './reaction.ts';
import { isOffered } from './sources.ts';

const idsMax = 5;
/** A shorter value may be in a message by chance. */
const lengthMin = 4;

export interface Quotation {
  /** The path of the field. */
  readonly path: SentField['path'];
  readonly message: string;
}

/** The first message that quotes a made-up value. A validator, which names the field before any data is read, does not count. */
export function quotationIn(
  seen: Reaction,
  fields: readonly Pick<SentField, 'path' | 'value'>[],
  values: Values,
): Quotation | undefined {
  const madeUp = fields.filter(
    ({ path, value }) =>
      path[0] !== 'parameters' &&
      typeof value === 'string' &&
      variablesIn(value).some((name) => ['key', 'uuid'].includes(name)),
  );
  const isSent = (end: readonly string[]) => fields.some(({ path }) => path.at(-1) === end.at(-1));
  const messages = [
    ...complaintsIn(seen).flatMap(({ text, subjects }) =>
      seen.read.length > 0 || !subjects.some(isSent) || guesses.unknownThing.test(text) ? text : [],
    ),
    ...seen.printed.filter((line) => /^\W*\w*Error\b/.test(line)),
  ];
  return madeUp.flatMap(({ path, value }) => {
    const sent = fillText(String(value), values);
    const message = messages.find((text) => text.includes(sent) && !text.includes(`=${sent}`));
    return message === undefined || sent.length < lengthMin ? [] : { path, message };
  })[0];
}

/** Templates for one captured id of each kind: first the kinds that the message names, and then those whose tables the handler has read. */
export function idsFor(
  { message }: Quotation,
  { read }: Reaction,
  sources: readonly ValueSource[],
): string[] {
  const [named, tables] = [wordsOf(message).split(' ').map(nounOf), read.map(nounOf)];
  const scoreOf = ({ resource }: ValueSource) =>
    2 * Number(named.includes(resource)) + Number(tables.includes(resource));
  const ids = sources.filter((source) => source.field === 'id' && isOffered(source));
  return distinctBy(ids, ({ resource, origin }) => [resource, origin])
    .sort((left, right) => scoreOf(right) - scoreOf(left))
    .slice(0, idsMax)
    .map(({ variable }) => `{${variable}}`);
}
