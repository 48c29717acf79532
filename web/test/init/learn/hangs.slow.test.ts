/** How learning goes on when a request has cost it its worker. */
import { expect, test } from 'vitest';
import type { WatchedWorker } from '../../../../sim/sandbox/harness/watched.ts';
import { noKnowledge, type ServiceKnowledge } from '../../../init/learn/knowledge.ts';
import { tryInWorker } from '../../../init/learn/service.ts';
import type { TrialJob } from '../../../init/learn/trial-job.ts';
import { learnt } from './fake-service.ts';

const route = 'POST /spin';
const checkpoint = { knowledge: await learnt({ 'POST /likes': () => 204, [route]: () => 409 }) };

/** The first workers reach the checkpoint and hang. The next one returns the knowledge that it is given. */
function afterHangs(hangs: number, knowledge: ServiceKnowledge) {
  const channel = new BroadcastChannel('hangs');
  const stopping = { signal: new AbortController().signal, onCheckpoint() {} };
  let workers = 0;
  const perform = (job: TrialJob) =>
    new Promise((resolve) => {
      if (++workers > hangs) return resolve({ result: { knowledge: job.knowledge } });
      stopping.onCheckpoint = () => resolve({ reason: 'it hangs' });
      channel.postMessage({ route, checkpoint });
    });
  return tryInWorker(
    { perform } as WatchedWorker,
    { channel: channel.name, knowledge } as TrialJob,
    stopping,
  ).finally(() => channel.close());
}

test.each([
  ['a first init', noKnowledge()],
  ['a resumed init, to which the route was refused before,', checkpoint.knowledge],
])('%s goes on from its checkpoint without a route that hangs', async (_, before) => {
  const { requests, obstacles, setbacks } = (await afterHangs(1, before)).knowledge!;
  expect([[...requests.keys()], obstacles.get(route)?.detail, setbacks.size]).toEqual([
    ['POST /likes'],
    'it hangs',
    0,
  ]);
});

test('a second hang in the same route ends the trial', async () => {
  expect(await afterHangs(2, noKnowledge())).toEqual({ failure: 'it hangs' });
});
