const cluster = require('node:cluster');
const { once } = require('node:events');
const http = require('node:http');

async function primary() {
  const workers = [cluster.fork(), cluster.fork()];
  const [[{ port }]] = await Promise.all(workers.map((worker) => once(worker, 'listening')));
  const ask = async () => {
    const [response] = await once(http.get({ port, host: '127.0.0.1', agent: false }), 'response');
    return (await response.toArray()).join('');
  };
  console.log([await ask(), await ask()].sort());
  workers[0].process.kill('SIGKILL');
  const [ending] = await Promise.all([once(workers[0], 'exit'), once(workers[0], 'disconnect')]);
  console.log(ending, await ask(), await ask());
  cluster.disconnect();
  console.log(await once(workers[1], 'exit'));
}

let count = 0;
if (cluster.isPrimary) primary();
else
  http
    .createServer((_, response) => response.end(`worker ${cluster.worker.id}: ${++count}`))
    .listen(0, '127.0.0.1');
