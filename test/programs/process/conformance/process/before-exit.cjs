const server = require('node:net').createServer();
let rounds = 0;
process.on('beforeExit', (code) => {
  console.log('beforeExit', code);
  process.exitCode = String(++rounds);
  if (rounds === 1) setImmediate(() => console.log('more'));
  else if (rounds === 2) server.listen(0, () => server.close());
  else process.nextTick(() => console.log('a tick does not count'));
});
process.on('exit', (code) => console.log('exit', code));
