/** A counterexample says why a server has received a request twice. */

import { expect, test } from 'vitest';
import { stepText } from '../../reports/words/counterexample.ts';
import { failed } from '../../sim/check/index.ts';
import { counterexampleOf } from '../counterexample.ts';
import { checkOf, runOf } from '../engine/run/fixture.ts';

/** c1 retries a write once. c2 sends so many other messages that the slice has to choose. */
async function explained(...faults: string[]) {
  const outcome = await runOf({
    async client(store, { operate }, { id, clock }) {
      await clock.sleep(100);
      const put = () => store.put('a', 1).then(() => ({}));
      if (id === 'c1') await operate({ f: 'put', key: 'a', value: 1 }, () => put().catch(put));
      else for (let count = 0; count < 50; count += 1) await store.get('b');
    },
    checks: [checkOf('wrong', () => failed({ check: 'wrong', message: 'wrong', about: { hosts: ['n1'] } }))],
    lines: [
      'network: { latency: 1ms }',
      `faults: [${faults.map((packet) => `{ at: 10ms, for: 1s, packet: { once: true, ${packet} } }`)}]`,
    ],
    options: { record: 'full' },
  });
  return counterexampleOf(outcome, { necessity: [] })!
    .steps.map((step) => stepText(step))
    .join('\n');
}

test.each(['delay: 600ms', 'held: true'])('a copy with %s is shown as a duplicate', async (lateness) => {
  const text = await explained(`targets: [n1], from: c1, message: put, duplicate: 100%, ${lateness}`);
  expect(text).toMatch(/c1 → n1: put.*a duplicate, sent .* earlier/);
});

test('the retry after a lost answer is shown, even if it gets no answer either', async () => {
  const loss = 'targets: [c1], from: n1, loss: 100%';
  expect((await explained(loss, loss)).match(/put.*answer.* lost/g)).toHaveLength(2);
});
