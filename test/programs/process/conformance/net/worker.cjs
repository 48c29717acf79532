// The sockets of a worker are closed when it ends.
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { isMainThread, parentPort, Worker } = require('node:worker_threads');
const { story } = require('./_pair.cjs');

async function main() {
  const worker = new Worker(__filename);
  await once(worker, 'message');
  const socket = net.connect('worker.sock');
  await once(worker, 'message');
  const [told] = await Promise.all([story(socket), worker.terminate()]);
  console.log(told, fs.existsSync('worker.sock'));
}

const report = () => parentPort.postMessage('');
if (isMainThread) main();
else net.createServer(report).listen('worker.sock', report);
