// Bug: the webhook that arrives last wins. FIXED=1 ignores events older than the one it has.
import { createServer } from 'node:http';

const latest = new Map();
createServer(async (request, response) => {
  if (request.method === 'GET')
    return response.end(JSON.stringify(latest.get(request.url.split('/').pop())?.plan ?? null));
  let body = '';
  try {
    for await (const chunk of request) body += chunk;
  } catch {
    return;
  }
  const event = JSON.parse(body);
  if (!process.env.FIXED || event.sequence > (latest.get(event.customer)?.sequence ?? 0))
    latest.set(event.customer, event);
  response.writeHead(204).end();
}).listen(8080);
