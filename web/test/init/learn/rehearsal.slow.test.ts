/** What `skerry init` keeps is what the race finder can run. */

import { describe, expect, test } from 'vitest';
import {
  endRehearsal,
  noKnowledge,
  type ServiceKnowledge,
  unobserved,
} from '../../../init/learn/knowledge.ts';
import { Rehearsal } from '../../../init/learn/rehearsal.ts';
import { increment, type Process, read } from '../../races/memory/steps.ts';
import { systemOf } from '../../races/memory/sweep.ts';
import { routeNamed } from './fake-service.ts';

/** Each handler is taken to have worked during learning. `post-cart` stands for `POST /cart`. */
function knowledgeOf(handlers: Process['handlers']) {
  const knowledge = noKnowledge();
  for (const id of Object.keys(handlers).map((name) => name.replace('post-', 'POST /')))
    knowledge.requests.set(id, { id, route: routeNamed(id), step: { request: id }, ...unobserved() });
  return knowledge;
}

async function rehearsed(
  handlers: Process['handlers'],
  knowledge = knowledgeOf(handlers),
  onRequest = (_id: string) => {},
) {
  await new Rehearsal(knowledge, {
    onRequest,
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

const shopWithDistantCart = (onOrder = () => {}): Process['handlers'] => ({
  'post-cart': adding('db/cart'),
  ...Object.fromEntries([...'abcdefghijklmnopqrst'].map((name) => [`post-note${name}`, adding('db/note')])),
  *'post-order'() {
    onOrder();
    return (yield* read('db/cart')) > 0 ? 200 : 409;
  },
});

test('a request that has relied on a leftover is put after the write that changes what it reads, however far away that is listed', async () => {
  const { requests } = await rehearsed(shopWithDistantCart());
  expect(requests.get('POST /order')?.after).toBe('POST /cart');
});

describe('an interrupted rehearsal', () => {
  const handlers = { 'post-cart': adding('db/cart'), 'post-luck': () => 409, 'post-note': adding('db/note') };

  async function checkpointBeforeNote() {
    const knowledge = knowledgeOf(handlers);
    let checkpoint = knowledge;
    await rehearsed(handlers, knowledge, (id) => {
      if (id === 'POST /note') checkpoint = structuredClone(knowledge);
    });
    return checkpoint;
  }

  test('leaves out what has failed so far, and keeps what it has not reached', async () => {
    const knowledge = await checkpointBeforeNote();
    endRehearsal(knowledge);
    expect([...knowledge.requests.keys()]).toEqual(['POST /cart', 'POST /note']);
  });

  test('finds the precondition of the request at which it was interrupted', async () => {
    const checkpoints: ServiceKnowledge[] = [];
    const shop = shopWithDistantCart(() => checkpoints.push(structuredClone(knowledge)));
    const knowledge = knowledgeOf(shop);
    await rehearsed(shop, knowledge);
    const { requests } = await rehearsed(shop, checkpoints.at(-1));
    expect(requests.get('POST /order')?.after).toBe('POST /cart');
  });

  test.each([
    ['goes on where it was', () => {}, 'POST /luck'],
    [
      'starts over if a request has changed',
      (step: object) => Object.assign(step, { json: {} }),
      'POST /cart',
    ],
  ])('%s', async (_, change, first) => {
    const [knowledge, ids] = [await checkpointBeforeNote(), [] as string[]];
    change(knowledge.requests.get('POST /cart')!.step);
    await rehearsed(handlers, knowledge, (id) => ids.push(id));
    expect([ids[0], [...knowledge.requests.keys()]]).toEqual([first, ['POST /cart', 'POST /note']]);
  });
});
