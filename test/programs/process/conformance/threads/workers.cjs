const { once } = require('node:events');
const { isMainThread, parentPort, threadId, Worker, workerData } = require('node:worker_threads');

const start = (task) => new Worker(__filename, { workerData: task, argv: ['argument'] });
const exitOf = (worker) => new Promise((resolve) => worker.on('exit', resolve));

async function main() {
  globalThis.mine = true;
  const echo = start({ kind: 'echo' });
  echo.postMessage('hello');
  console.log(await once(echo, 'message'), await echo.terminate());

  const failing = start({ kind: 'fail' }).on('error', (error) => console.log(error.message));
  console.log(await exitOf(failing), await exitOf(new Worker('process.exit(5)', { eval: true })));

  console.log((await once(new Worker(`${__dirname}/missing.js`), 'error'))[0].code);

  console.log(await exitOf(new Worker(new URL('data:text/javascript,await 0; process.exitCode = 4'))));

  const cells = new Int32Array(new SharedArrayBuffer(8));
  const doubling = start({ kind: 'double', cells });
  await once(doubling, 'message');
  Atomics.store(cells, 0, 21);
  Atomics.notify(cells, 0);
  Atomics.wait(cells, 1, 0);
  console.log(cells[1], Atomics.wait(cells, 0, 21, 5), await exitOf(doubling));
}

const tasks = {
  echo: () =>
    parentPort.on('message', (text) =>
      parentPort.postMessage([text, threadId, process.argv[2], globalThis.mine]),
    ),
  fail: () => setImmediate(() => Promise.reject(new Error('failed'))),
  double({ cells }) {
    const alive = setInterval(() => {}, 1000);
    const answer = () => {
      Atomics.store(cells, 1, 2 * cells[0]);
      Atomics.notify(cells, 1);
      clearInterval(alive);
    };
    Atomics.waitAsync(cells, 0, 0).value.then(() => setTimeout(answer, 5));
    parentPort.postMessage('ready');
  },
};

if (isMainThread) main();
else tasks[workerData.kind](workerData);
