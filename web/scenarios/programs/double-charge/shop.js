// Bug: retries a charge after a time-out without an idempotency key. FIXED=1 sends one.
import { createServer } from 'node:http';

createServer(async (request, response) => {
  const order = request.url.split('/').pop();
  const headers = process.env.FIXED ? { 'idempotency-key': order } : {};
  for (let attempt = 1; attempt <= 3; attempt++) {
    try {
      const signal = AbortSignal.timeout(500);
      await fetch('http://payments:8080/charges', {
        method: 'POST',
        headers,
        body: JSON.stringify({ order }),
        signal,
      });
      return response.writeHead(201).end();
    } catch (error) {
      console.log(`charge of order ${order}, attempt ${attempt}: ${error.name}`);
    }
  }
  response.writeHead(502).end();
}).listen(8080);
