import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

const storage = new AsyncLocalStorage();
const via = (start) => new Promise((resolve) => start(() => resolve(storage.getStore())));
const request = (name, ms) =>
  storage.run(name, async () => {
    await sleep(ms);
    const bound = AsyncResource.bind(() => storage.getStore());
    return [
      storage.getStore(),
      ...(await Promise.all([setTimeout, setImmediate, process.nextTick, queueMicrotask].map(via))),
      storage.run('other', bound),
      storage.exit(() => storage.getStore()),
    ];
  });
console.log(await Promise.all([request('a', 3), request('b', 1)]), storage.getStore());
setImmediate(() => storage.enterWith('entered'));
setImmediate(() => console.log(storage.getStore()));
