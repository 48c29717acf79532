// Answers questions on WebSockets.
import { WebSocketServer } from 'ws';

new WebSocketServer({ port: 8080 }).on('connection', (socket) => {
  socket.on('error', (error) => console.error(error.message));
  socket.on('message', (data) => socket.send(JSON.stringify({ id: JSON.parse(data).id, price: 12 })));
});
