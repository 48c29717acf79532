import { once } from 'node:events';
import { receiveMessageOnPort } from 'node:worker_threads';

const [outer, inner] = [new MessageChannel(), new MessageChannel()];
const bytes = new ArrayBuffer(4);
inner.port1.postMessage('waits in the port');
outer.port1.postMessage({ port: inner.port2, bytes, map: new Map([[1, 2]]) }, [inner.port2, bytes]);
const { data, ports } = await new Promise((resolve) => {
  outer.port2.onmessage = resolve;
});
console.log(
  bytes.byteLength,
  data.bytes.byteLength,
  data.map,
  data.port === ports[0],
  data.port instanceof MessagePort,
);
console.log(receiveMessageOnPort(data.port), receiveMessageOnPort(data.port), outer.port2.hasRef());
outer.port1.close();
await once(outer.port2, 'close');
try {
  inner.port1.postMessage(() => {});
} catch (error) {
  console.log(error.name);
}

console.log([MessagePort, MessageChannel, BroadcastChannel].map(({ name }) => name));
const [sender, receiver, other] = ['news', 'news', 'other'].map((name) => new BroadcastChannel(name));
other.unref().onmessage = () => console.log('wrong channel');
sender.postMessage('extra');
sender.close();
console.log((await once(receiver, 'message'))[0].data);
receiver.close();
