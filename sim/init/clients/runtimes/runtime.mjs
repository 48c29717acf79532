// Written by skerry init, and not meant to be edited. It turns the calls of the client into the functions that skerry expects.
// docs/reference/clients.md in the package skerry describes those. skerry itself provides skerry/host, so nothing has to be installed.
import { randomInt } from 'node:crypto';
import { connect } from 'node:net';

export { Refused } from 'skerry/host';

/** Sends one request, and follows no redirects. A body that is no string is sent as JSON. */
export async function sendHttp(address, method, path, body, signal) {
  const text = typeof body === 'string' ? body : JSON.stringify(body ?? undefined);
  const response = await fetch(`http://${address}${path}`, {
    method,
    signal,
    redirect: 'manual',
    ...(text && {
      body: text,
      headers: { 'content-type': /^[{[]/.test(text) ? 'application/json' : 'text/plain' },
    }),
  });
  const reply = await response.text();
  return { status: response.status, body: reply, json: () => JSON.parse(reply) };
}

/** Sends one line on a TCP connection of its own, and resolves with the first line of the reply. */
export async function sendLine(address, line, signal) {
  const { hostname, port } = new URL(`tcp://${address}`);
  const socket = connect({ host: hostname, port: Number(port), signal }).setEncoding('utf8');
  socket.write(`${line}\n`);
  let reply = '';
  for await (const text of socket) {
    reply += text;
    if (reply.includes('\n')) break;
  }
  if (reply === '') throw new Error('the connection was closed without a reply');
  return reply.split(/\r?\n/)[0];
}

/** A transaction keeps its writes until it commits. */
function begin(calls, address) {
  const [transaction, writes] = [String(randomInt(2 ** 48 - 1)), {}];
  return {
    get: (key, signal) => writes[key] ?? calls.get(address, transaction, key, signal),
    put(key, value) {
      writes[key] = value;
    },
    commit: (signal) => calls.commit(address, transaction, writes, signal),
    abort: () => calls.rollBack(address, transaction),
  };
}

/** The default export of a client file, which offers what it has been given. */
export function clientOf({ addresses, closeClient, ...given }) {
  for (const [name, value] of Object.entries(given))
    if (value === -1 || (Array.isArray(value) && value.length === 0))
      throw new TypeError(`TODO: fill in the constants of the client, such as ${name}`);
  let [address] = Object.values(addresses);
  const acquire = async (key, lost, signal) => (await given.acquire(address, key, lost, signal)) ?? null;
  const functions = {
    put: (key, value, signal) => given.put(address, key, value, signal),
    get: (key, signal) => given.get(address, key, signal),
    // skerry only requires a call of lost if that parameter has no default.
    acquire: given.reportsLoss ? acquire : (key, lost = undefined, signal) => acquire(key, lost, signal),
    transfer: (from, to, amount, signal) => given.transfer(address, from, to, amount, signal),
    balance: (account, signal) => given.balance(address, account, signal),
    book: (steps, signal) => given.book(address, steps, signal),
    booked: (service, signal) => given.booked(address, service, signal),
  };
  const offered = Object.entries(given).map(([name, value]) => [name, functions[name] ?? value]);
  return {
    ...('commit' in given ? { begin: () => begin(given, address) } : Object.fromEntries(offered)),
    ...('acquire' in given && { release: (_key, lock) => lock.release() }),
    ...(address && {
      useServer(server) {
        address = addresses[server] ?? address;
      },
    }),
    close: closeClient,
  };
}
