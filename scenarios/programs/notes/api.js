// Passes requests on to the store. If the store does not answer in time, it asks again, up to RETRIES times.
import { createServer } from 'node:http';

const { STORE, RETRIES } = process.env;

async function ask(path, options, retries) {
  try {
    return await fetch(STORE + path, { ...options, signal: AbortSignal.timeout(100) });
  } catch (error) {
    if (retries === 0) throw error;
    return ask(path, options, retries - 1);
  }
}

createServer(async (request, response) => {
  try {
    const { method, url } = request;
    let body = '';
    for await (const chunk of request) body += chunk;
    const answer = await ask(url, method === 'PUT' ? { method, body } : {}, Number(RETRIES));
    response.writeHead(answer.status).end(await answer.text());
  } catch {
    response.writeHead(503).end();
  }
}).listen(8080);
