/** What clients learn from attempts that failed. */
import { expect, test } from 'vitest';
import { Attempts } from '../../../protocols/building-blocks/calls.ts';
import { Refused, TimedOut } from '../../../protocols/host.ts';

const attempts = () => new Attempts({ elapsed: () => 0 }, 100);

test('an operation is refused only if every attempt certainly had no effect', () => {
  const refused = attempts();
  refused.failed(new Refused());
  expect(refused.error).toBeInstanceOf(Refused);
  refused.failed(new TimedOut());
  expect(refused.error).toBeInstanceOf(TimedOut);
});

test('after a server declined in its reply, the outcome is unknown, since a copy may be accepted', () => {
  const declined = attempts();
  declined.failed(new Refused());
  declined.declined();
  expect(declined.error).toBeInstanceOf(TimedOut);
});

test('errors other than those of calls are thrown', () => {
  const error = new RangeError('a bug');
  expect(() => attempts().failed(error)).toThrow(error);
});
