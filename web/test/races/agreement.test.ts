/** Which differences between the answers of two replicas are findings. */

import { expect, test } from 'vitest';
import { judgeAgreement, withStaleLast } from '../../races/judge/agreement.ts';
import type { Call } from '../../races/observation.ts';
import { call, row, seen } from './observations.ts';

/** A status stands for an answer without a body. */
type Answer = object | string | number;

/** The replicas take turns. */
const readsOf = (answers: readonly Answer[]): Call[] =>
  answers.map((answer, at) => {
    const [status, output] = typeof answer === 'number' ? [answer] : [200, answer];
    const read = call(status, output, { route: { name: 'show' }, isRead: true });
    return { ...read, operation: { ...read.operation, value: { replica: `api${(at % 2) + 1}` } } };
  });

const twice = (...answers: Answer[]) => [...answers, ...answers];

/** The write stores the price 7. Each control is a list of answers without it. */
function verdictOf(
  after: readonly Answer[],
  controls: readonly Answer[][],
  { ignore = [], onOneReplica }: { ignore?: string[]; onOneReplica?: Answer[] } = {},
): string {
  const observed = (answers: Answer[]) => seen([], [], { probes: readsOf(answers) });
  const stored = [row('product', { price: 5 }, { price: 7 })];
  const { unexplained, omissions } = judgeAgreement(
    seen([call(204, undefined, { body: { price: 7 } })], stored, { probes: readsOf(after) }),
    { controls: controls.map(observed), onOneReplica: onOneReplica && observed(onOneReplica) },
    { consistency: 'relaxed', ignore },
  );
  return [
    ...unexplained.map(({ mismatch }) => `stale ${mismatch?.field ?? 'status'}`.trim()),
    ...omissions.map(({ reason, path }) => `${reason} ${path.slice(1)}`.trim()),
  ].join(', ');
}

const [old, fresh] = [{ price: 5 }, { price: 7 }];
const unchanged = twice(old, old);

test.each<[string, Answer[], Answer[][], string]>([
  ['equal answers', twice(fresh, fresh), [unchanged], ''],
  ['an old value', twice(fresh, old), [unchanged], 'stale price'],
  ['an old value that the first read refreshes', [fresh, old, fresh, fresh], [unchanged], 'stale price'],
  [
    'an old value that is random',
    twice(fresh, old),
    [unchanged, twice({ price: 6 }, { price: 6 })],
    'stale price',
  ],
  [
    'an old total, which nothing has stored',
    twice({ sum: 70 }, { sum: 50 }),
    [twice({ sum: 50 }, { sum: 50 })],
    'stale sum',
  ],
  ['a missing element', twice([fresh], []), [twice([], [])], 'stale *'],
  ['a thing that one replica does not find', twice(fresh, 404), [twice(404, 404)], 'stale status'],
  [
    'an old value next to the name of the replica',
    twice({ price: 7, by: 'a' }, { price: 5, by: 'b' }),
    [twice({ price: 5, by: 'a' }, { price: 5, by: 'b' })],
    'stale price, replica by',
  ],
  ['a page with an old value and a name', twice('7 by a', '5 by b'), [twice('5 by a', '5 by b')], 'stale'],
  ['a page with only a name', twice('7 by a', '7 by b'), [twice('5 by a', '5 by b')], 'replica'],
  [
    'a name that is only there after the write',
    twice([{ by: 'a' }], [{ by: 'b' }]),
    [twice([], [])],
    'replica *,by',
  ],
  ['a follower that always refuses', twice(fresh, 409), [twice(old, 409)], 'replica (status)'],
  ['a replica that is throttled', twice(fresh, 429), [unchanged], 'throttled, throttled'],
  ['a list in another order', twice([1, 2], [2, 1]), [twice([1, 2], [1, 2])], 'order, order'],
  [
    'a countdown that is a day off',
    [{ ms: 9e7 }, { ms: 98 }, { ms: 9e7 }, { ms: 94 }],
    [[{ ms: 99 }, { ms: 97 }, { ms: 95 }, { ms: 93 }]],
    'stale ms',
  ],
  ['a replica that fails', twice(fresh, 500), [unchanged], 'stale status'],
  ['a value that was stale before', twice(fresh, old), [twice({ price: 6 }, old)], 'stale price'],
  ['a thing that one replica has never found', twice(fresh, 404), [twice(old, 404)], 'stale status'],
  [
    'a page with a nonce and an old total',
    ['$70 a', '$50 b', '$70 c', '$50 d'],
    [['$50 e', '$50 f', '$50 g', '$50 h']],
    'stale',
  ],
  [
    'a page with only a nonce',
    ['$70 a', '$70 b', '$70 c', '$70 d'],
    [['$50 e', '$50 f', '$50 g', '$50 h']],
    'replica',
  ],
  [
    'a flag that says whether the cache was hit',
    [{ hit: false }, { hit: true }, { hit: true }, { hit: true }],
    [twice({ hit: true }, { hit: true })],
    'varying hit',
  ],
  [
    'a time that happens to be equal in the first control',
    twice({ at: 31 }, { at: 30 }),
    [twice({ at: 30 }, { at: 30 }), twice({ at: 32 }, { at: 32 })],
    'varying at',
  ],
])('%s', (_, after, controls, verdict) => {
  expect(verdictOf(after, controls)).toBe(verdict);
});

test('an ignored field is not compared', () => {
  expect(verdictOf(twice(fresh, old), [unchanged], { ignore: ['show.price'] })).toBe('');
});

test('a message that is only shown once is not stale on the replica that is asked second', () => {
  const once = [[fresh], [], [], []];
  expect(verdictOf(once, [twice([], [])], { onOneReplica: once })).toBe('varying *');
  expect(verdictOf(twice([fresh], []), [twice([], [])], { onOneReplica: twice([fresh], [fresh]) })).toBe(
    'stale *',
  );
});

test('a report blames the replica that still has the old answer, even if it has received the write', () => {
  const declarations = { consistency: 'relaxed', ignore: [] } as const;
  const after = seen([call(204)], [], { probes: readsOf(twice(old, fresh)) });
  const control = seen([], [], { probes: readsOf(unchanged) });
  const [found] = judgeAgreement(after, { controls: [control] }, declarations).unexplained;
  expect(withStaleLast(found!, after, control, declarations)).toMatchObject({
    calls: [after.probes[1], after.probes[0]],
    mismatch: { serial: 7, observed: 5 },
  });
});
