// Asks over one WebSocket, and reconnects with a growing delay. Defect: it reconnects only once.
import { createServer } from 'node:http';
import WebSocket from 'ws';

const pending = new Map();
let socket;
let lastId = 0;

function connect(delayMs) {
  socket = new WebSocket('ws://quotes:8080/', { handshakeTimeout: 5000 });
  let hasOpened = false;
  socket.on('open', () => {
    hasOpened = true;
  });
  socket.on('error', (error) => console.error(error.message));
  socket.on('message', (data) => pending.get(JSON.parse(data).id)?.(200, data));
  socket.on('close', () => {
    for (const answer of pending.values()) answer(502);
    if (process.env.DEFECT && !hasOpened && lastId > 0) return;
    const nextMs = hasOpened ? 250 : Math.min(2 * delayMs, 30_000);
    setTimeout(connect, nextMs, nextMs);
  });
}
connect(125);

createServer((_, response) => {
  if (socket.readyState !== WebSocket.OPEN) return response.writeHead(503).end();
  const id = ++lastId;
  const timer = setTimeout(() => pending.get(id)(504), 5000);
  pending.set(id, (status, body) => {
    clearTimeout(timer);
    pending.delete(id);
    response.writeHead(status).end(body);
  });
  socket.send(JSON.stringify({ id }));
}).listen(8080);
