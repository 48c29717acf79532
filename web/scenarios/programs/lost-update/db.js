// A document store with versions: PUT with If-Match fails if the version has changed.
import { createServer } from 'node:http';

let [stock, version] = [0, 1];
createServer(async (request, response) => {
  if (request.method === 'GET') return response.writeHead(200, { etag: String(version) }).end(String(stock));
  let body = '';
  for await (const chunk of request) body += chunk;
  const expected = request.headers['if-match'];
  if (expected !== undefined && expected !== String(version)) return response.writeHead(412).end();
  [stock, version] = [Number(body), version + 1];
  response.writeHead(204).end();
}).listen(5984);
