/** Generates requests whose bytes are easy to get wrong when they are recorded and sent again. */

import * as fc from 'fast-check';

export const encode = (text: string) => new TextEncoder().encode(text);

/** Values that earlier responses have had, and texts that look like placeholders. */
const scalars = fc.constantFrom(7, '7', 'token-4711', '{ref1}', '{{client}}', '\\{a}', 'é"', null, 1.5);
const jsonTexts = fc
  .tuple(
    fc.dictionary(fc.constantFrom('id', 'userId', '{ref1}'), fc.oneof(scalars, fc.array(scalars))),
    fc.nat(2),
  )
  .map(([value, indent]) => JSON.stringify(value, null, indent));
const bodies = fc.oneof(
  fc.uint8Array({ minLength: 1 }).map((bytes) => [...bytes]),
  fc
    .oneof(jsonTexts, fc.string({ unit: 'binary', minLength: 1 }), fc.constant('\ufeff{a}'))
    .map((text) => [...encode(text)]),
);
export const requests = fc.record({
  path: fc.constantFrom('/', '/users/7', '/users/7/a%20b?id=7&x={ref1}', '/token-4711?'),
  headers: fc.record(
    {
      'content-type': fc.constantFrom('application/json', 'text/plain'),
      'x-note': fc.constantFrom('Bearer token-4711', '{ref1} {{ a }}', '7'),
    },
    { requiredKeys: [] },
  ),
  body: bodies,
});
