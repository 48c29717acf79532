// Submits each booking as a saga, which dtm rolls back if it takes more than 30 s.
import { Refused } from 'skerry/host';

export const services = ['s1', 's2'];
export const items = 1000;
export const booked = async (service) => (await fetch(`http://${service}/booked`)).json();

export async function book(steps) {
  const saga = {
    gid: crypto.randomUUID(),
    trans_type: 'saga',
    wait_result: true,
    timeout_to_fail: 30,
    steps: steps.map(([at]) => ({ action: `http://${at}/book`, compensate: `http://${at}/cancel` })),
    payloads: steps.map(([, item]) => JSON.stringify({ item })),
  };
  const api = 'http://dtm:36789/api/dtmsvr';
  await (await fetch(`${api}/submit`, { method: 'POST', body: JSON.stringify(saga) })).text();
  const status = (await (await fetch(`${api}/query?gid=${saga.gid}`)).json()).transaction?.status;
  if (status === 'failed') throw new Refused('rolled back');
  if (status !== 'succeed') throw new Error(`the saga is ${status}`);
}
