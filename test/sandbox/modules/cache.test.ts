/** Results that are kept in files. */
import { expect, test } from 'vitest';
import { remembered } from '../../../sim/sandbox/modules/cache.ts';

test('a value is computed once for each source', async () => {
  const source = `source of ${process.pid} at ${Date.now()}`;
  const computed: string[] = [];
  const lengthOf = (key: string) =>
    remembered('test', key, () => {
      computed.push(key);
      return [key.length];
    });
  expect(await lengthOf(source)).toEqual([source.length]);
  expect(await lengthOf(source)).toEqual([source.length]);
  expect(await lengthOf(`${source}!`)).toEqual([source.length + 1]);
  expect(computed).toEqual([source, `${source}!`]);
});
