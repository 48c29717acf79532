import { Session } from 'node:inspector';
import { expect, test, vi } from 'vitest';
import { createInspectableContext } from '../../../sim/sandbox/guards/inspection.ts';
import { objectsOf } from '../../../sim/sandbox/modules/inspector.ts';

test('the objects of a context are found without evaluating in any other, which may be garbage', () => {
  const [, global] = Array.from({ length: 3 }, createInspectableContext);
  const object = global!.JSON.parse('{}');
  const post = vi.spyOn(Session.prototype, 'post');
  try {
    expect(objectsOf(global!).includes(object)).toBe(true);
    expect(post.mock.calls.filter(([method]) => String(method) === 'Runtime.evaluate')).toHaveLength(1);
  } finally {
    post.mockRestore();
  }
});
