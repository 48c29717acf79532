/** The minimum for any discrete-event simulator: take the next event, draw a delay, schedule another event. */
import { EventQueue } from '../../sim/engine/kernel/event-queue.ts';
import { processorMs, type Subject } from './measure.ts';

const pending = 200;
/** Events between two reads of the clock. */
const batch = 20_000;

export const baseline: Subject = {
  section: 'baseline',
  name: `bare queue, ${pending} pending`,
  unit: 'events',
  async round(ms) {
    const queue = new EventQueue();
    const draw = xorshift(1);
    for (let i = 0; i < pending; i += 1) queue.push(draw() % 10_000, 0, 1, i, 0, undefined);
    const startMs = processorMs();
    let count = 0;
    while (processorMs() - startMs < ms) {
      for (let i = 0; i < batch; i += 1) {
        queue.pop();
        queue.push(queue.timeUs + 1 + (draw() % 10_000), 0, 1, queue.subject, i, undefined);
      }
      count += batch;
    }
    return { count, ms: processorMs() - startMs };
  },
};

/** Marsaglia's 32-bit xorshift. */
export function xorshift(seed: number): () => number {
  let state = seed;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state >>> 0;
  };
}
