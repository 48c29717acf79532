/** What may pass between a generator and the handlers: the commands that a file can hold, and the replies that a script expects. */
import { isJson, same, show } from '../../../check/plain.ts';
import { type ClientCommand, commandOf, type Reply } from '../../scenario/catalogue/session.ts';
import type { ExpectedReply } from '../../scenario/scenario.ts';

/** @throws TypeError if a script could not hold what a generator has passed to `ask` */
export function checkedCommand(asked: ClientCommand): ClientCommand {
  if (typeof asked?.f !== 'string')
    throw new TypeError(`ask takes a command such as { f: 'get', key: 'a' }, not ${show(asked)}`);
  const { f, key, value } = asked;
  if (key !== undefined && typeof key !== 'string')
    throw new TypeError(`the key of "${f}" must be a string, not ${show(key)}`);
  if (value !== undefined && !isJson(value))
    throw new TypeError(
      `the value of "${f}" must be JSON: text, finite numbers, booleans, null, arrays and plain objects`,
    );
  for (const field in asked)
    if (field !== 'f' && field !== 'key' && field !== 'value')
      throw new TypeError(
        `the command "${f}" has the field "${field}", but only f, key and value reach its handler; move it into value`,
      );
  return commandOf(asked);
}

export function isExpected(reply: Reply | undefined, expected: ExpectedReply): boolean {
  if (reply === undefined || expected === 'failure') return reply === undefined && expected === 'failure';
  if (expected === 'success') return true;
  return (['ok', 'value'] as const).every(
    (field) => !(field in expected) || same(reply[field], expected[field]),
  );
}
