/** What `skerry init` keeps is what the race finder can run. */

import { expect, test } from 'vitest';
import { noKnowledge, unobserved } from '../../../sim/init/learn/knowledge.ts';
import { Rehearsal } from '../../../sim/init/learn/rehearsal.ts';
import { increment, type Process, read } from '../../web/races/memory/steps.ts';
import { systemOf } from '../../web/races/memory/sweep.ts';
import { routeNamed } from './fake-service.ts';

/** Each handler is taken to have worked during learning. `post-cart` stands for `POST /cart`. */
async function rehearsed(handlers: Process['handlers']) {
  const knowledge = noKnowledge();
  for (const id of Object.keys(handlers).map((name) => name.replace('post-', 'POST /')))
    knowledge.requests.set(id, { id, route: routeNamed(id), step: { request: id }, ...unobserved() });
  await new Rehearsal(knowledge, {
    onRequest() {},
    withSystem: ({ requests }, task) =>
      task(
        systemOf(() => ({ handlers }), {
          requests: Object.fromEntries(
            Object.entries(requests).map(([name, [step]]) => [name, step!.request]),
          ),
        }),
      ),
  }).run();
  return knowledge;
}

const adding = (place: string) =>
  function* () {
    yield* increment(place);
    return 200;
  };

test('a request that no longer works is left out', async () => {
  const { requests, obstacles } = await rehearsed({ 'post-cart': adding('db/cart'), 'post-luck': () => 409 });
  expect([...requests.keys()]).toEqual(['POST /cart']);
  expect(obstacles.get('POST /luck')?.kind).toBe('unrepeatable');
});

test('a request that has relied on a leftover is put after the write that changes what it reads, however far away that is listed', async () => {
  const { requests } = await rehearsed({
    'post-cart': adding('db/cart'),
    ...Object.fromEntries([...'abcdefghijklmnopqrst'].map((name) => [`post-note${name}`, adding('db/note')])),
    *'post-order'() {
      return (yield* read('db/cart')) > 0 ? 200 : 409;
    },
  });
  expect(requests.get('POST /order')?.after).toBe('POST /cart');
});
