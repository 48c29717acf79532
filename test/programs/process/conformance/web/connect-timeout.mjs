// When a connection times out, fetch sets an immediate. It clears that if the connection fails before the immediate has run.
import { createHook } from 'node:async_hooks';

// This loads fetch, which creates its dispatcher.
new Headers();
const dispatcher =
  globalThis[Symbol.for('undici.globalDispatcher.2')] ?? globalThis[Symbol.for('undici.globalDispatcher.1')];

function lookup(_name, _options, callback) {
  const hook = createHook({
    init(_id, type) {
      if (type !== 'Immediate') return;
      hook.disable();
      process.nextTick(callback, new Error('no such name'));
    },
  });
  setTimeout(() => hook.enable(), 100);
}

const awake = setInterval(() => {}, 100);
const agent = new dispatcher.constructor({ connect: { timeout: 300, lookup } });
await fetch('http://slow.invalid/', { dispatcher: agent }).catch(({ cause }) => console.log(cause.message));
await new Promise(setImmediate);
console.log('later immediates still run');
clearInterval(awake);
