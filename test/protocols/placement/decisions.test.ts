import { describe, expect, test } from 'vitest';
import { applyOnce, decideHandover, type KeyRecord } from '../../../protocols/placement/record.ts';
import {
  firstView,
  nextView,
  type PlacementScheme,
  type View,
  ViewHistory,
  weightsFor,
} from '../../../protocols/placement/view.ts';

const add = (server: string) => ({ change: 'add', server, weight: 1 }) as const;
const remove = (server: string) => ({ change: 'remove', server, weight: 1 }) as const;

describe('a view', () => {
  const equal = weightsFor('equal');
  const first = firstView(['n2', 'n1'], equal);

  test('lists its members in order, and a change creates the next view', () => {
    expect(first).toEqual({
      version: 1,
      members: [
        { id: 'n1', weight: 1 },
        { id: 'n2', weight: 1 },
      ],
    });
    const next = nextView(first, add('n0'))!;
    expect([next.version, next.members.map(({ id }) => id)]).toEqual([2, ['n0', 'n1', 'n2']]);
  });

  test('gives each server a weight, by the option "shares"', () => {
    const weights = (shares: string) => firstView(['n3', 'n12', 'n1'], weightsFor(shares)).members;
    expect(weights('numbered').map(({ weight }) => weight)).toEqual([1, 12, 3]);
    expect(weights('equal').map(({ weight }) => weight)).toEqual([1, 1, 1]);
    expect(weightsFor('numbered')('n4000')).toBe(1000);
  });

  test('does not change without a reason, and never loses its last member', () => {
    expect(nextView(first, add('n1'))).toBe(first);
    expect(nextView(first, remove('n9'))).toBe(first);
    expect(nextView(firstView(['n1'], equal), remove('n1'))).toBeNull();
  });
});

describe('a view history', () => {
  /** The last member owns everything. */
  const last: PlacementScheme = (members) => ({ owners: () => [members.at(-1)!.id] });
  const view = (version: number, ...ids: string[]): View => ({
    version,
    members: ids.map((id) => ({ id, weight: 1 })),
  });

  test('has no gaps and no duplicates', () => {
    const views = new ViewHistory(last);
    expect(views.owner('a')).toBeUndefined();
    expect(views.append([view(2, 'n1')])).toBe(false);
    expect(views.append([view(1, 'n1'), view(2, 'n2')])).toBe(true);
    expect(views.append([view(2, 'n9'), view(3, 'n3')])).toBe(true);
    expect([1, 2, 3].map((version) => views.owner('a', version))).toEqual(['n1', 'n2', 'n3']);
    expect(views.after(1).map(({ version }) => version)).toEqual([2, 3]);
  });

  test('knows since when a server has owned a key, and who owned it before', () => {
    const views = new ViewHistory(last);
    views.append([view(1, 'n1'), view(2, 'n0', 'n1'), view(3, 'n2'), view(4, 'n1'), view(5, 'n0', 'n1')]);
    expect(views.term('a', 2)).toEqual({ since: 1, previous: null });
    expect(views.term('a', 3)).toEqual({ since: 3, previous: 'n1' });
    expect(views.term('a', 5)).toEqual({ since: 4, previous: 'n2' });
    expect(views.term('a', 3), 'again').toEqual({ since: 3, previous: 'n1' });
  });

  test('computes each placement once, whatever terms are requested', () => {
    let placed = 0;
    const views = new ViewHistory((members) => {
      placed += 1;
      return last(members);
    });
    const all = Array.from({ length: 30 }, (_, at) => view(at + 1, `n${at % 4}`));
    for (let round = 0; round < 3; round++) {
      views.append(all.slice(0, 10 * (round + 1)));
      for (let version = views.version; version > 0; version--) {
        const previous = version === 1 ? null : `n${(version - 2) % 4}`;
        expect(views.term('a', version)).toEqual({ since: version, previous });
      }
    }
    expect(placed).toBe(30);
  });
});

describe('the owner since view 5 requests a key', () => {
  const record = (since: number, handedOver: number | null): KeyRecord => ({
    key: 'a',
    value: 1,
    since,
    handedOver,
    completed: [],
  });

  test.each([
    ['that was obtained for the last term', record(3, null), 'hand over'],
    ['that was handed over to it, but the reply was lost', record(3, 5), 'repeat'],
    ['that was never obtained', undefined, 'fetch first'],
    ['that was handed over in an earlier term', record(1, 2), 'fetch first'],
    ['that was obtained for an earlier term only', record(1, null), 'fetch first'],
    ['that has come back since then', record(6, null), 'refuse'],
    ['that was handed over to a later owner', record(3, 7), 'refuse'],
  ] as const)('%s', (_, known, decision) => {
    expect(decideHandover(known, 5, 3)).toBe(decision);
  });
});

describe('an operation', () => {
  const fresh: KeyRecord = { key: 'a', value: null, since: 1, handedOver: null, completed: [] };
  const id = (session: string, sequence: number) => ({ session, sequence });
  const put = (value: number) => ({ f: 'put', key: 'a', value }) as const;

  test('takes effect once, even if its request is duplicated', () => {
    const once = applyOnce(fresh, put(1), id('x', 1))!.record;
    const other = applyOnce(once, put(2), id('y', 1))!.record;
    const again = applyOnce(other, put(1), id('x', 1))!;
    expect(again.record).toBe(other);
    expect(again.record.value).toBe(2);
  });

  test('is refused if its session has moved on', () => {
    const later = applyOnce(fresh, put(2), id('x', 2))!.record;
    expect(applyOnce(later, put(1), id('x', 1))).toBeNull();
  });

  test('returns the same result for a duplicate', () => {
    const cas = { f: 'cas', key: 'a', from: null, to: 7 } as const;
    const first = applyOnce(fresh, cas, id('x', 1))!;
    expect([first.result, first.record.value]).toEqual([true, 7]);
    expect(applyOnce(first.record, cas, id('x', 1))!.result).toBe(true);
    expect(applyOnce(first.record, cas, id('y', 1))!.result).toBe(false);
  });

  test('is remembered for the last 64 sessions', () => {
    let record = fresh;
    for (let session = 0; session < 100; session++) {
      record = applyOnce(record, put(session), id(`s${session}`, 1))!.record;
      record = applyOnce(record, put(session), id('busy', session))!.record;
    }
    expect(record.completed).toHaveLength(64);
    expect(record.completed.map(([session]) => session)).toContain('busy');
    expect(record.completed.map(([session]) => session)).not.toContain('s0');
  });
});
