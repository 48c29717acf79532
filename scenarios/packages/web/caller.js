// Calls the service with the client that its argument names, and prints each answer or error.
import { setTimeout } from 'node:timers/promises';

const json = { name: 'Ada' };
const timeoutMs = 2000;

const clients = {
  async axios(url) {
    const { default: axios } = await import('axios');
    const { data, request } = await axios.post(url, json, { timeout: timeoutMs });
    // Its adapter for fetch would have a Request here.
    return request.constructor.name === 'ClientRequest' ? data : { greeting: 'another adapter' };
  },
  async got(url) {
    const { default: got } = await import('got');
    return got.post(url, { json, timeout: { request: timeoutMs } }).json();
  },
  async undici(url) {
    const { Agent, setGlobalDispatcher } = await import('undici');
    setGlobalDispatcher(new Agent({ headersTimeout: timeoutMs }));
    const headers = { 'content-type': 'application/json' };
    // Node's own fetch uses the dispatcher of the package.
    return (await fetch(url, { method: 'POST', headers, body: JSON.stringify(json) })).json();
  },
};

await setTimeout(1000);
for (const url of ['api:8080/greet', 'api:8080/old', 'api:8080/late', 'api:8081/greet']) {
  const startMs = Date.now();
  const result = await clients[process.argv[2]](`http://${url}`).then(
    ({ greeting }) => greeting,
    (error) => error.code ?? error.cause.code,
  );
  console.log(`${result} after ${Math.floor((Date.now() - startMs) / timeoutMs)} timeouts`);
}
