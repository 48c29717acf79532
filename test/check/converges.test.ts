/** What `converges` requires of copies that agree. */
import { describe, expect, test } from 'vitest';
import { converges, type Operation } from '../../sim/check/index.ts';
import { violationsOf } from './violations.ts';

/** An operation of a client, or the states that machines show. */
type Step = (Pick<Operation, 'f'> & Partial<Operation>) | { readonly n1?: object; readonly n2?: object };

const put = (value: unknown, more: Partial<Operation> = {}): Step => ({ f: 'put', key: 'a', value, ...more });
const add = (value: number): Step => ({ f: 'add', value });
const both = (state: object): Step => ({ n1: state, n2: state });
const a = (value?: unknown) => ({ map: { a: value } });

/** Steps are a second apart. */
function watched(fields: string, steps: readonly Step[], retention?: Parameters<typeof converges>[2]) {
  const watcher = converges('converges', fields, retention);
  const history: Operation[] = [];
  let seq = 0;
  const take = (step: Step) => {
    seq += 1;
    const atUs = seq * 1_000_000;
    if ('f' in step)
      history.push({
        process: 1,
        type: 'ok',
        call: 2 * seq,
        return: 2 * seq + 1,
        callUs: atUs,
        returnUs: atUs,
        ...step,
      });
    else
      for (const [host, state] of Object.entries(step))
        watcher.observe({ seq, atUs, host, incarnation: 1, up: true, state });
  };
  steps.forEach(take);
  const judge = ({ healed = ['n1', 'n2'], wallClocks = undefined as 'corrected' | undefined } = {}) => {
    const verdict = watcher.judge(new Set(healed), {
      nowUs: 99e6,
      plannedEndUs: 99e6,
      history,
      wallClocks,
    });
    const [first] = violationsOf(verdict);
    return first === undefined ? verdict.verdict : `${first.cause?.severity ?? 'data'}: ${first.message}`;
  };
  return { take, judge, holdings: watcher.holdings! };
}

describe('acknowledged writes', () => {
  const vanishing = [both(a()), put(7), { n1: a(7) }, both(a())];

  test.each<[string, string, Step[]]>([
    ['map.a is missing', 'map.*', vanishing],
    ['map.a is missing', 'map', vanishing],
    ['map.a is missing', 'map.*', [put(7), { n1: a({ text: 7, by: 'n1' }) }, both(a())]],
    [
      'map.a is missing',
      'map.*',
      [...vanishing, { f: 'delete', key: 'b' }, { f: 'delete', key: 'a', type: 'fail' }],
    ],
    ['map.a is back at its initial value 0', 'map.*', [both(a(0)), put(7), both(a(7)), both(a(0))]],
    ['map.a is back at the earlier value 7', 'map.*', [put(7), both(a(7)), put(8), { n1: a(8) }, both(a(7))]],
    ['map.b is missing', 'map.*', [put(7), both(a(7)), put(8, { key: 'b' })]],
    ['items lacks 8', 'items', [add(7), add(8), both({ items: new Set([7]) })]],
  ])('are lost if %s in %s', (instead, fields, steps) => {
    expect(watched(fields, steps).judge()).toContain(`data: all copies agree that ${instead}, although`);
    expect(watched(fields, steps, { isLossy: true }).judge()).toBe('passed');
  });

  test.each<[string, string, Step[]]>([
    ['a delete may have won', 'map.*', [...vanishing, { f: 'delete', key: 'a', type: 'info' }]],
    ['an operation on all keys may have won', 'map.*', [...vanishing, { f: 'clear' }]],
    ['nobody has acknowledged them', 'map.*', [put(7, { type: 'info' }), both(a(7)), both(a())]],
    ['a concurrent write has won', 'map.*', [put(7), { n1: a(7) }, put(8), { n2: a(8) }, both(a(7))]],
    ['the field names another key', 'map.a', [put(7), both(a(7)), put(8, { key: 'b' })]],
    [
      'a write without an answer has won',
      'map.*',
      [put(7, { type: 'info' }), both(a(7)), put(8), both(a(8)), both(a(7))],
    ],
    [
      'they have only left a queue',
      'map.*, queue.*',
      [put(7), both({ ...a(), queue: { a: 7 } }), both({ ...a(7), queue: {} })],
    ],
    ['a counter has had their value', 'map.*', [put(2), both(a(1)), both(a(2)), both(a())]],
    ['each is in one of several lists', 'lists.*', [add(7), add(8), both({ lists: { n1: [7], n2: [8] } })]],
    ['the list holds something else', 'members', [add(1), add(8), both({ members: [1, 2] })]],
  ])('are not lost if %s', (_, fields, steps) => {
    expect(watched(fields, steps).judge()).toBe('passed');
  });

  test('are a warning if they never replace an older value, which the merge may prefer', () => {
    expect(watched('map.*', [put(8), both(a(8)), put(7)]).judge()).toMatch(
      /^warning: .* still has the earlier value 8/,
    );
  });

  test('may wait on a machine that is still cut off, if that has had them', () => {
    expect(watched('map.*', [both(a()), put(7), { n1: a(7) }]).judge({ healed: ['n2'] })).toBe('passed');
    expect(watched('map.*', vanishing).judge({ healed: ['n1'] })).toContain('map.a is missing');
  });
});

describe('what fault-free runs end with', () => {
  const endsWith = ['map.a'];
  const dropped = [both(a('here')), both(a())];

  test.each(['map.*', 'map'])('is a warning if all copies of %s have dropped it', (fields) => {
    expect(watched(fields, dropped, { endsWith }).judge()).toMatch(
      /^warning: .* map.a is missing, but fault-free/,
    );
    expect(watched(fields, dropped).judge()).toBe('passed');
  });

  test('may be missing if the run never had it, a client has deleted it, or a machine is away', () => {
    expect(watched('map.*', [both(a())], { endsWith }).judge()).toBe('passed');
    expect(watched('map.*', [...dropped, { f: 'delete', key: 'a' }], { endsWith }).judge()).toBe('passed');
    expect(watched('map.*', dropped, { endsWith }).judge({ healed: ['n1'] })).toBe('passed');
  });

  test('is what all copies hold, in fields that never drop anything', () => {
    expect(watched('map.*', [both(a(1)), { n1: { map: { a: 1, b: 2 } } }]).holdings()).toEqual(['map.a']);
    expect(watched('map.*', [...dropped, both(a(1))]).holdings()).toEqual([]);
  });
});

test.each(['map.*', 'map'])(
  'a write to %s may wait for the correction of a clock to expire, but not to spread',
  (fields) => {
    const verdictAfter = (state: object) => {
      const { take, judge } = watched(fields, [put(1), { n1: a(1), n2: a() }]);
      judge();
      take(both(state));
      return judge({ wallClocks: 'corrected' });
    };
    expect(verdictAfter(a())).toBe('passed');
    expect(verdictAfter(a(1))).toMatch(/^data: in the end, .* is still/);
  },
);
