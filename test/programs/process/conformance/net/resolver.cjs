// A resolver that asks a DNS server of the program.
const dgram = require('node:dgram');
const dns = require('node:dns/promises');
const { once } = require('node:events');

/** By the number of a type: the data of a record. 192 12 points to the name in the question. */
const data = {
  1: [192, 0, 2, 1],
  6: [192, 12, 3, ...Buffer.from('a.b'), 192, 12, ...Array(20).fill(0)],
  15: [0, 10, 4, ...Buffer.from('mail'), 192, 12],
  16: [1, 97, 1, 98],
  28: [32, 1, 13, 184, ...Array(11).fill(0), 1],
  33: [0, 1, 0, 2, 31, 144, 192, 12],
};

const server = dgram.createSocket('udp4', (message, { port, address }) => {
  const end = message.indexOf(0, 12) + 5;
  const question = message.subarray(12, end);
  if (question.includes('silent')) return;
  const type = message.readUInt16BE(end - 4);
  const isKnown = !question.includes('unknown');
  const record =
    isKnown && type in data ? [192, 12, 0, type, 0, 1, 0, 0, 0, 60, 0, data[type].length, ...data[type]] : [];
  const header = [
    message[0],
    message[1],
    0x81,
    isKnown ? 0x80 : 0x83,
    0,
    1,
    0,
    Number(record.length > 0),
    0,
    0,
    0,
    0,
  ];
  server.send(Buffer.from([...header, ...question, ...record]), port, address);
});

(async () => {
  await once(server.bind(0, '127.0.0.1'), 'listening');
  const resolver = new dns.Resolver();
  resolver.setServers([`127.0.0.1:${server.address().port}`]);
  const show = async (asking) => console.log(await asking.catch(({ message }) => message));
  await show(resolver.resolve4('db.test', { ttl: true }));
  for (const type of ['AAAA', 'TXT', 'NS']) await show(resolver.resolve('db.test', type));
  await show(resolver.resolveMx('db.test').then(([{ priority, exchange }]) => [priority, exchange]));
  await show(resolver.resolveSrv('db.test').then(([{ name, port, weight }]) => [name, port, weight]));
  await show(resolver.resolveSoa('db.test').then(({ nsname, hostmaster }) => [nsname, hostmaster]));
  await show(resolver.resolve4('unknown.test'));
  const silent = resolver.resolve4('silent.test');
  resolver.cancel();
  await show(silent);
  await show(dns.lookup('localhost', 4));
  server.close();
})();
