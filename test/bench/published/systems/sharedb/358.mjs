import assert from 'node:assert/strict';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import * as fc from 'fast-check';
import ShareDB from 'sharedb';
import client from 'sharedb/lib/client/index.js';
import { simulate } from 'skerry/sim';

function server(m) {
  const backend = new ShareDB({ disableDocAction: true, disableSpaceDelimitedActions: true });
  const doc = backend.connect().get('c', 'd');
  m.links((link) => {
    const stream = new Duplex({
      objectMode: true,
      read() {},
      write: (message, _, done) => done(void link.send(JSON.stringify(message))),
    });
    link.onMessage((text) => stream.push(JSON.parse(text)));
    link.onClose(() => {
      stream.push(null);
      stream.end();
    });
    backend.listen(stream.on('error', () => {}));
  });
  const read = () => new Promise((resolve) => doc.fetch(() => resolve(doc.data.list)));
  return new Promise((resolve) => doc.create({ list: [] }, () => resolve({ read })));
}
function editor(m) {
  const connection = new client.Connection({ readyState: 3, close() {} });
  const doc = connection.get('c', 'd');
  m.links((link) => {
    if (link.peer !== 'n1') return;
    const socket = { readyState: 1, send: (text) => link.send(text), close() {} };
    connection.bindToSocket(socket);
    socket.onopen();
    link.onMessage((data) => socket.onmessage?.({ data }));
    link.onClose(() => {
      socket.readyState = 3;
      socket.onclose?.('lost');
    });
  });
  return {
    subscribe: () => doc.subscribe(),
    unsubscribe: () => doc.unsubscribe(),
    fetch: () => doc.fetch(),
    add(item) {
      if (doc.type) doc.submitOp({ p: ['list', 0], li: item });
      return Boolean(doc.type);
    },
    view: () => ({
      list: doc.data?.list,
      subscribed: doc.subscribed,
      busy: doc.hasPending() || connection.state !== 'connected',
    }),
  };
}
const steps = fc.array(
  fc.record({
    who: fc.nat(1),
    after: fc.nat(100),
    what: fc.constantFrom('add', 'subscribe', 'unsubscribe', 'fetch'),
  }),
);

await test('no edit is lost, and exactly the subscribers follow the document', () =>
  simulate(async (sim) => {
    const [hub, ...editors] = await sim.machines('n', 4, (m) => (m.id === 'n1' ? server(m) : editor(m)));
    const [wanted, added] = [[true, true, true], []];
    for (const each of editors) await each.subscribe();
    for (const [item, { who, after, what }] of sim.draw(steps).entries()) {
      await sim.sleep(after);
      if (await editors[who][what](item)) added.push(item);
      if (what.endsWith('subscribe')) wanted[who] = what === 'subscribe';
    }
    const settle = () =>
      sim.eventually(async () => {
        for (const each of editors) assert.equal((await each.view()).busy, false);
      });
    await settle();
    await editors[2].add('last');
    await settle();
    await sim.eventually(async () => {
      const list = await hub.read();
      assert.deepEqual(new Set(list), new Set([...added, 'last']));
      for (const [who, each] of editors.entries()) {
        const view = await each.view();
        assert.equal(view.subscribed, wanted[who]);
        if (wanted[who]) assert.deepEqual(view.list, list);
        else assert.ok(!view.list?.includes('last'), 'an editor got a change after it had unsubscribed');
      }
    });
  }));
