/** What Maelstrom accepts as the reply to a request (its doc/workloads.md): the right type, the right fields, and no others. */
import { isMap } from '../../sim/check/plain.ts';
import { type Body, excerpt, programMistake } from './messages.ts';

/** What the value of a field must look like. */
export interface Shape {
  readonly name: string;
  fits(value: unknown): boolean;
}

/** The fields of a reply besides `type`, `msg_id` and `in_reply_to`. All are required. */
export type ReplyFields = Readonly<Record<string, Shape>>;

export const anything: Shape = { name: 'any value', fits: () => true };
export const integer: Shape = { name: 'a whole number', fits: Number.isInteger };

/** Maelstrom takes `null` for an empty list, which is how Go writes one. */
export const listOf = (item: Shape, name: string): Shape => ({
  name,
  fits: (value) => value === null || (Array.isArray(value) && value.every((each) => item.fits(each))),
});

export const list = listOf(anything, 'a list');

export const mapOf = (item: Shape, name: string): Shape => ({
  name,
  fits: (value) => isMap(value) && Object.values(value).every((each) => item.fits(each)),
});

export const tupleOf = (...items: readonly Shape[]): Shape => ({
  name: `[${items.map(({ name }) => name).join(', ')}]`,
  fits: (value) =>
    Array.isArray(value) && value.length === items.length && items.every((item, at) => item.fits(value[at])),
});

/** What is wrong with the reply to a request of a type; undefined if it is well formed. */
export function flawIn(reply: Body, request: string, fields: ReplyFields): string | undefined {
  if (reply.type !== `${request}_ok`) return `its type must be ${request}_ok or error`;
  const shapes = { ...fields, in_reply_to: integer, ...('msg_id' in reply && { msg_id: integer }) };
  for (const [field, shape] of Object.entries(shapes)) {
    if (!Object.hasOwn(reply, field)) return `it lacks the field ${field}`;
    if (!shape.fits(reply[field])) return `its field ${field} must be ${shape.name}`;
  }
  const extra = Object.keys(reply).filter((field) => field !== 'type' && !Object.hasOwn(shapes, field));
  return extra.length === 0 ? undefined : `Maelstrom allows no field ${extra.join(' or ')} in it`;
}

/** Fails the run. */
export const malformedReply = (node: string, request: string, reply: Body, flaw: string): Error =>
  programMistake(`malformed reply of ${node} to ${request}: ${flaw}: ${excerpt(JSON.stringify(reply))}`);
