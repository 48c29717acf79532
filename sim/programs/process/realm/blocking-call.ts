/** Calls an asynchronous function of a native addon, and blocks until it has finished, so that virtual time can stand still. */

import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { waitForFlag } from '../../../platform/flags.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { setRunning } from '../../../sandbox/guards/running.ts';

/** Messages turn buffers into plain arrays of bytes, which addons do not accept. */
const helperCode = `
const { port, flag } = require('node:worker_threads').workerData;
const revived = (value) => value instanceof Uint8Array ? Buffer.from(value)
  : value?.constructor === Object ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, revived(item)])) : value;
port.on('message', async ({ file, name, parameters, hasCallback }) => {
  try {
    const call = require(file)[name];
    port.postMessage({ result: await (hasCallback ? require('node:util').promisify(call) : call)(...parameters.map(revived)) });
  } catch (error) {
    port.postMessage({ error });
  }
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
});`;

let helper: ReturnType<typeof startHelper> | undefined;

function startHelper() {
  const { port1, port2 } = new MessageChannel();
  const flag = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  new Worker(helperCode, {
    eval: true,
    execArgv: [],
    workerData: { port: port2, flag },
    transferList: [port2],
  }).unref();
  return { port: port1, flag };
}

/** @param hasCallback whether the function takes a callback, rather than returning a promise */
export function callAndWait(
  file: string,
  name: string,
  parameters: readonly unknown[],
  hasCallback: boolean,
): unknown {
  const thread = setRunning(undefined);
  try {
    return unguarded(() => {
      helper ??= startHelper();
      const { port, flag } = helper;
      Atomics.store(flag, 0, 0);
      port.postMessage({ file, name, parameters, hasCallback });
      waitForFlag(flag, 0);
      const { result, error } = receiveMessageOnPort(port)!.message;
      if (error !== undefined) throw error;
      return result;
    });
  } finally {
    setRunning(thread);
  }
}
