// A chat with socket.io: its server, or a member who greets whenever a connection has become a WebSocket.
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

const name = process.argv[2];
if (name === undefined) {
  const server = new Server(8080);
  server.on('connection', (socket) => socket.on('say', (text) => server.emit('said', text)));
} else {
  const socket = io('http://chat:8080');
  socket.io.on('open', () => socket.io.engine.once('upgrade', () => socket.emit('say', `${name} is here`)));
  socket.on('said', (text) => console.log(text));
  socket.on('disconnect', (reason) => console.log(reason));
}
