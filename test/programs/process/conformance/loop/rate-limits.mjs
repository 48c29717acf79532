import { setTimeout as sleep } from 'node:timers/promises';
import { debounce, throttle } from 'node:util';

const debounced = debounce((value) => value, 100);
const calls = [debounced(1), debounced(2)];
await sleep(10);
console.log(debounced.pendingCount, await Promise.all([...calls, debounced(3)]));

const start = Date.now();
const throttled = throttle(() => Math.round((Date.now() - start) / 1000), 2, 1000);
console.log(await Promise.all([throttled(), throttled(), throttled()]));
