// A store that appends each write to a journal, one call at a time. It has two bugs: a call that is cancelled keeps its turn for ever,
// and compaction keeps the oldest entry of each key.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

let journal = [];
let turn = Promise.resolve();

async function inTurn(signal, task) {
  const previous = turn;
  let endTurn;
  turn = new Promise((resolve) => {
    endTurn = resolve;
  });
  await previous;
  await sleep(20, undefined, { signal });
  endTurn();
  return task();
}

export const get = (key, signal) =>
  inTurn(signal, () => journal.findLast((entry) => entry.key === key)?.value);
export const put = (key, value, signal) => inTurn(signal, () => journal.push({ key, value }));

createServer((_request, response) => {
  journal = journal.filter((entry) => entry === journal.find(({ key }) => key === entry.key));
  response.end();
}).listen(8080);
