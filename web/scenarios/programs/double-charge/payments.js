// A payment provider. It honours the header Idempotency-Key.
import { createServer } from 'node:http';

const charges = [];
const seen = new Set();
createServer(async (request, response) => {
  if (request.method === 'GET') return response.end(JSON.stringify({ charges }));
  let body = '';
  for await (const chunk of request) body += chunk;
  const key = request.headers['idempotency-key'];
  if (key === undefined || !seen.has(key)) charges.push(JSON.parse(body));
  seen.add(key);
  response.writeHead(201).end();
}).listen(8080);
