/** When a lab undoes, waits or starts afresh. */

import { expect, test } from 'vitest';
import { type Round, sequenceOf } from '../../races/experiment.ts';
import { Abandoned, Lab } from '../../races/lab/lab.ts';
import { forever } from '../../races/lab/retention.ts';
import { MemoryBench } from './memory/bench.ts';
import { crash, increment, type Service } from './memory/steps.ts';
import { systemOf } from './memory/sweep.ts';

const service: Service = ({ nowMs }) => {
  let seenMs = Number.NEGATIVE_INFINITY;
  return {
    handlers: {
      *add() {
        return [200, 1 + (yield* increment('db/count'))];
      },
      /** It says whether it has come within the last minute. */
      visit() {
        const isKnown = nowMs() < seenMs + 60_000;
        seenMs = nowMs();
        return [200, isKnown];
      },
      *fail() {
        yield* crash();
        return 500;
      },
    },
  };
};

const [add, visit, fail] = ['add', 'visit', 'fail'].map((f): Round => [{ client: 'c1', f }]) as [
  Round,
  Round,
  Round,
];

/** A lab whose `play` returns what it has done before the last round, and then the answer to that. */
function watchedLab(retentionsUs: Record<string, number> = {}) {
  const log: string[] = [];
  class WatchedBench extends MemoryBench {
    override start(lateUs?: number) {
      log.push('start');
      return super.start(lateUs);
    }
    override undo(to: 'saved' | 'first') {
      log.push(`undo to ${to}`);
      return super.undo(to);
    }
    override sleep(us: number) {
      // The bench also sleeps while it plays, but never for a whole second.
      if (us >= 1e6) log.push(`wait ${Math.round(us / 1e6)}s`);
      return super.sleep(us);
    }
    override advance(rounds: readonly Round[]) {
      log.push(`advance by ${rounds.length}`);
      return super.advance(rounds);
    }
  }
  const system = systemOf(service, {
    requests: { add: 'POST /add', visit: 'POST /visit', fail: 'POST /fail' },
  });
  const lab = new Lab(
    { ...system, openBench: (...given) => new WatchedBench(service, ...given) },
    '1',
    Object.entries(retentionsUs),
  );
  async function play(
    rounds: Round[],
    ...how: [Parameters<Lab['observe']>[1]?, Parameters<Lab['observe']>[2]?]
  ) {
    log.length = 0;
    const { calls } = await lab.observe(sequenceOf(rounds), ...how);
    return [...log, calls[0]!.operation.output];
  }
  return { lab, play };
}

test('a state is built once, and an undo returns to it or to the first one', async () => {
  const { play } = watchedLab();
  expect(await play([add, add])).toEqual(['start', 'advance by 1', 2]);
  expect(await play([add, add])).toEqual(['undo to saved', 2]);
  expect(await play([add, add, add])).toEqual(['undo to saved', 'advance by 1', 3]);
  expect(await play([add])).toEqual(['undo to first', 1]);
});

test('a request that a program remembers for a while is followed by a wait', async () => {
  const { play } = watchedLab({ visit: 61e6 });
  await play([visit]);
  expect(await play([visit])).toEqual(['undo to saved', 'wait 61s', 'undo to saved', false]);
  await play([visit, add]);
  expect(await play([visit, add])).toEqual(['undo to saved', 1]);
  expect(await play([visit])).toEqual(['undo to first', 'wait 61s', 'undo to saved', false]);
});

test('a request that a program remembers for ever has a fresh start before it and after it', async () => {
  const { play } = watchedLab({ visit: forever });
  await play([add]);
  expect(await play([visit])).toEqual(['start', false]);
  expect(await play([add])).toEqual(['start', 1]);
  expect(await play([add])).toEqual(['undo to saved', 1]);
});

test('a cold beginning, leftovers and a long wait each take a fresh start', async () => {
  const { lab, play } = watchedLab();
  await play([add]);
  expect(await play([add], undefined, 'cold')).toEqual(['start', 1]);
  lab.noteLastingEffects();
  expect(await play([add])).toEqual(['start', 1]);
  await lab.retry(add[0]!, [0], 0);
  expect(await play([add])).toEqual(['undo to saved', 1]);
  await lab.retry(add[0]!, [1e6], 0);
  expect(await play([add])).toEqual(['start', 1]);
});

test('an approximate beginning goes on from the last experiment, if that has led to its state', async () => {
  const { play } = watchedLab();
  await play([add], undefined, 'approximate');
  expect(await play([add, add], undefined, 'approximate')).toEqual(['advance by 0', 2]);
  expect(await play([add, add], undefined, 'approximate')).toEqual(['undo to saved', 2]);
});

test('a repetition begins at another time', async () => {
  const { play } = watchedLab();
  await play([add]);
  expect(await play([add], { order: [0], repetition: 1 })).toEqual([
    'undo to saved',
    'wait 1s',
    'undo to saved',
    1,
  ]);
});

test('a state that is not restored gets a new world first, and then a longer retention', async () => {
  const { lab, play } = watchedLab();
  const retentionsUs: number[] = [];
  await play([add]);
  await lab.untilRestored(visit, async () => {
    retentionsUs.push(lab.retentionUsOf(visit));
    await play([visit]);
    return (await play([visit])).at(-1) === false;
  });
  expect(retentionsUs).toEqual([0, 0, 61e6]);
});

test('a state that is never restored ends with a fresh start for each experiment', async () => {
  const { lab } = watchedLab();
  const retentionsUs: number[] = [];
  await lab.untilRestored(visit, async () => retentionsUs.push(lab.retentionUsOf(visit)) === 0);
  expect(retentionsUs).toEqual([0, 61e6, 361e6, forever]);
});

test('an assumed memory ends with its task', async () => {
  const { lab, play } = watchedLab();
  await lab.assumingMemoryOf(visit, async () => {
    await play([visit]);
    expect(await play([visit])).toEqual(['start', false]);
  });
  expect(await play([visit])).toEqual(['start', false]);
  expect(await play([visit])).toEqual(['undo to saved', true]);
});

test('a crash becomes a concern, and the next experiment gets a new world', async () => {
  const { lab, play } = watchedLab();
  await expect(play([add, fail])).rejects.toBeInstanceOf(Abandoned);
  expect(lab.concerns).toMatchObject([
    { check: 'no-uncaught-error', experiment: { state: [add], round: fail } },
  ]);
  expect(await play([add])).toEqual(['start', 1]);
});

test('a rate limit that earlier experiments have used up is waited out, and one that an experiment uses up by itself is not', async () => {
  const twicePerMinute: Service = ({ nowMs }) => {
    let times: number[] = [];
    const limited = () => {
      times = times.filter((ms) => ms > nowMs() - 60_000);
      return times.push(nowMs()) > 2 ? ([429, { retryAfterMs: 60_000 }] as const) : 200;
    };
    return { handlers: { add: limited } };
  };
  const lab = new Lab(systemOf(twicePerMinute, { requests: { add: 'POST /add' } }), '1');
  const statuses = [];
  for (const count of [2, 2, 3, 1]) {
    const { calls } = await lab.observe(sequenceOf(Array(count).fill(add)));
    statuses.push(calls[0]!.operation.answer!.label);
  }
  expect(statuses).toEqual(['200', '200', '429', '200']);
  expect(lab.outcomes).toEqual([]);
});

test('a session that expires during the wait for a rate limit leads to a fresh start', async () => {
  const service: Service = ({ nowMs }) => {
    const endMs = nowMs() + 30_000;
    let count = 0;
    return {
      handlers: { add: () => (nowMs() > endMs ? 401 : ++count > 1 ? [429, { retryAfterMs: 60_000 }] : 200) },
    };
  };
  const lab = new Lab(systemOf(service, { requests: { add: 'POST /add' } }), '1');
  await lab.observe(sequenceOf([add]));
  expect((await lab.observe(sequenceOf([add]))).calls[0]!.operation.answer!.label).toBe('200');
});
