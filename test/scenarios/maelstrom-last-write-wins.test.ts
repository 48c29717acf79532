/** The service `lww-kv`, with chosen draws. */
import { expect, test } from 'vitest';
import type { Random } from '../../protocols/host.ts';
import { askReplicas, emptyReplicas } from '../../scenarios/maelstrom/last-write-wins.ts';

function service() {
  let replicas = emptyReplicas;
  /** @param hears whether the replica first hears from the other one */
  return (at: number, type: string, fields: object = {}, hears = false) => {
    const draws = [hears ? 1 - at : at, at, at];
    const random = { below: () => draws.shift() } as unknown as Random;
    const after = askReplicas(replicas, { type, key: 'k', ...fields }, random);
    replicas = after.replicas;
    return after.reply;
  };
}

test('two cas from one value both succeed, and the replicas then agree on one', () => {
  const ask = service();
  ask(0, 'write', { value: 1 });
  expect(ask(1, 'read')).toMatchObject({ type: 'error', code: 20 });
  expect(ask(1, 'cas', { from: 1, to: 2 }, true).type).toBe('cas_ok');
  expect(ask(0, 'cas', { from: 1, to: 3 }).type).toBe('cas_ok');
  expect([ask(0, 'read', {}, true).value, ask(1, 'read', {}, true).value]).toEqual([2, 2]);
});

test('a later write loses against an earlier one with a higher stamp', () => {
  const ask = service();
  ask(0, 'write', { value: 1 });
  ask(0, 'write', { value: 2 });
  ask(1, 'write', { value: 3 });
  expect(ask(1, 'read', {}, true).value).toBe(2);
});
