// Unix sockets and their files.
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { story } = require('./_pair.cjs');

const serve = (path, text) => net.createServer((socket) => socket.end(text)).listen(path);
const failure = async (emitter) => (await once(emitter, 'error'))[0].message;

(async () => {
  console.log(await failure(net.connect('a.sock')), '|', await failure(serve('missing/a.sock')));
  const first = serve('a.sock', 'first');
  console.log(first.address(), fs.existsSync('a.sock'), await story(net.connect('./a.sock')));
  console.log(await failure(serve('a.sock')));
  fs.renameSync('a.sock', 'b.sock');
  const second = serve('a.sock', 'second');
  console.log(await story(net.connect('a.sock')), '|', await story(net.connect('b.sock')));
  second.close();
  first.close();
  console.log(fs.existsSync('a.sock'), await failure(net.connect('b.sock')));
})();
