// A response that nobody reads is dropped, and an error that nobody listens to ends the process.
const http = require('node:http');

const server = http.createServer((request, response) => {
  if (request.url === '/') response.end('unread');
  else request.socket.destroy();
});
server.listen(0, '127.0.0.1', () => {
  const origin = `http://127.0.0.1:${server.address().port}`;
  http.get(origin).on('close', () => {
    console.log('closed');
    http.get(`${origin}/hang-up`);
  });
});
process.on('uncaughtExceptionMonitor', ({ code }) => console.log(code));
