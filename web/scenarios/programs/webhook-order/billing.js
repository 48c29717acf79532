// A provider: announces each change of a plan by a webhook, and retries until it is accepted.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const plans = new Map();
let sequence = 0;
async function deliver(event) {
  for (;;) {
    const init = { method: 'POST', body: JSON.stringify(event), signal: AbortSignal.timeout(400) };
    if (
      await fetch('http://app:8080/webhook', init).then(
        (r) => r.ok,
        () => false,
      )
    )
      return;
    await sleep(500);
  }
}
createServer((request, response) => {
  const [, , customer, plan] = request.url.split('/');
  if (request.method === 'GET') return response.end(JSON.stringify(plans.get(customer) ?? null));
  plans.set(customer, Number(plan));
  void deliver({ sequence: ++sequence, customer, plan: Number(plan) });
  response.writeHead(204).end();
}).listen(8080);
