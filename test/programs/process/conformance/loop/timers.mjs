import { once } from 'node:events';
import {
  setInterval as every,
  setImmediate as immediate,
  scheduler,
  setTimeout as sleep,
} from 'node:timers/promises';
import { promisify } from 'node:util';

await new Promise((resolve) => {
  let calls = 0;
  const timer = setTimeout(
    function (...args) {
      console.log(this === timer, args, timer.hasRef());
      if (++calls < 2) this.refresh();
      else resolve();
    },
    2,
    'a',
    'b',
  );
});
clearTimeout(Number(setTimeout(() => console.log('cleared by number'), 1)));
setInterval(() => console.log('disposed'), 1)[Symbol.dispose]();
try {
  setTimeout('code');
} catch (error) {
  console.log(error.code);
}
let count = 0;
for await (const value of every(2, 'tick')) if (++count === 3 || console.log(value)) break;
console.log(await immediate('value'), await promisify(setTimeout)(1, 'promised'));
await scheduler.yield();
await scheduler.wait(1);
await sleep(1e6, 0, { signal: AbortSignal.timeout(5) }).catch((error) =>
  console.log(error.code, error.cause.name),
);
await sleep(1, 0, { ref: 1 }).catch((error) => console.log(error.code));
const warned = once(process, 'warning');
setTimeout(() => {}, 2 ** 31);
console.log((await warned)[0].name);
