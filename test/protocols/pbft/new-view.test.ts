/** With n = 4, f = 1: view changes decide which requests a new view keeps. */
import { describe, expect, test } from 'vitest';
import type { ViewChange, Vote } from '../../../protocols/pbft/messages.ts';
import { planNewView } from '../../../protocols/pbft/new-view.ts';
import { faultsOf, quorumOf, reachedBy } from '../../../protocols/pbft/quorums.ts';

const vote = (sequence: number, request: string, view = 0): Vote => ({ sequence, request, view });

const change = (fields: Partial<ViewChange> = {}): ViewChange => ({
  view: 9,
  stable: 0,
  checkpoints: [0],
  prepared: [],
  accepted: [],
  ...fields,
});
const having = (...votes: Vote[]) => change({ prepared: votes, accepted: votes });

describe('§4.5 a new view', () => {
  test('needs the view changes of a quorum', () => {
    expect(planNewView([change(), change()], 4)).toBeUndefined();
    expect(planNewView([change(), change(), change()], 4)).toEqual({ start: 0, requests: [] });
  });

  test('keeps a request that was prepared, and fills the gap before it', () => {
    const [a, b] = [having(vote(2, 'x')), having(vote(2, 'x'))];
    expect(planNewView([a, b, change()], 4)).toEqual({ start: 0, requests: ['', 'x'] });
  });

  test('keeps the request of the latest view', () => {
    const old = having(vote(1, 'x', 1));
    const late = having(vote(1, 'y', 3));
    expect(planNewView([old, late, late, change()], 4)).toEqual({ start: 0, requests: ['y'] });
  });

  test('does not keep what only one replica reports, which may be faulty, but waits for a fourth one', () => {
    const liar = having(vote(1, 'invented', 8));
    expect(planNewView([liar, change(), change()], 4)).toBeUndefined();
    expect(planNewView([liar, change(), change(), change()], 4)).toEqual({ start: 0, requests: [''] });
  });

  test('starts at the latest checkpoint that a correct replica has and a quorum does not precede', () => {
    const ahead = change({ stable: 10, checkpoints: [10, 20] });
    const behind = change({ checkpoints: [0, 10] });
    expect(planNewView([ahead, behind, behind], 4)).toEqual({ start: 10, requests: [] });
    const liar = change({ checkpoints: [1000] });
    expect(planNewView([liar, behind, behind], 4)).toEqual({ start: 10, requests: [] });
  });
});

test.each([
  [4, 1, 3],
  [5, 1, 4],
  [6, 1, 4],
  [7, 2, 5],
  [10, 3, 7],
])('two quorums of %i replicas share one more than the %i that may be faulty', (size, faults, quorum) => {
  expect([faultsOf(size), quorumOf(size)]).toEqual([faults, quorum]);
  expect(2 * quorum - size).toBeGreaterThan(faults);
});

test('what a number of replicas have reached', () => {
  expect(reachedBy(2, [5, 1, 3])).toBe(3);
  expect(reachedBy(4, [5, 1, 3])).toBe(0);
});
