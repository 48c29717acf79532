/** What the commands to a Redis server show about its keys. */
import { expect, test } from 'vitest';
import { ObservedLayout } from '../../../sim/engine/locks/layout.ts';

/** Each command has the keys that it asks to change, and those that it does change. */
function layoutAfter(...commands: [text: string, writes: string[], changed?: string[]][]) {
  const subscribe = (listener: (access: object) => void) => {
    for (const [summary, writes, changed = writes] of commands)
      listener({
        store: 'redis',
        writes,
        remote: { summary, parameters: summary.split(' ').slice(1), changed },
      });
  };
  return new ObservedLayout(
    { machines: { db: { kind: 'service', service: 'redis' } } } as never,
    { programs: { accesses: { subscribe } } } as never,
  );
}

test.each([
  ['SET s 1 PX 100', 2],
  ['EXPIRE s 1', 2],
  ["EVAL redis.call('pexpire',KEYS[1],100) 1 s", 2],
  ['SET s ex', 0],
])('after %s, %i reads of the key count as those of an expiring one', (command, count) => {
  const layout = layoutAfter([command, ['db/s']], ['EXISTS s', []], ['EVAL take 1 a s', ['db/a']]);
  expect(layout.expiringReads).toHaveLength(count);
});

test('a refused write has changed nothing', () => {
  const { writes } = layoutAfter(['SET a 1 NX', ['db/a']], ['SET a 2 NX', ['db/a'], []]);
  expect(writes.map(({ hasChanged }) => hasChanged)).toEqual([true, false]);
});
