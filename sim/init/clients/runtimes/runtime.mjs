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
  return { status: response.status, body: reply, json: () => parsed(reply) };
}

/** A server that fails may answer with plain text, which is no mistake in the client. */
function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    throw new Error(`this is no JSON: ${text}`);
  }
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

/** Whether an error comes from a blank, or from wrong code in the client's own two files. fetch reports network errors as a TypeError. */
function isMistake(error) {
  const text = String(error);
  if (text.startsWith('Error: TODO')) return true;
  if (!/^(Type|Reference|Range|Syntax)Error: (?!fetch failed$|terminated$)/.test(text)) return false;
  const place = error.stack?.match(/^ +at (?!.*\bnode:).*:\d+\)?$/m)?.[0] ?? '';
  return /\.(client|runtime)\.mjs:/.test(place);
}

/** A mistake in the client must not count against the servers, so it ends the client, and the run is inconclusive. */
const exitingOnMistake =
  (call) =>
  async (...args) => {
    try {
      return await call(...args);
    } catch (error) {
      if (!isMistake(error)) throw error;
      console.error(error.stack.split('\n', 3).join('\n'));
      process.exit(1);
    }
  };

/** The default export of a client file, which offers what it has been given. */
export function clientOf({ addresses, ...given }) {
  let [address] = Object.values(addresses);
  const calls = { release: (lock) => lock.release(), ...given };
  for (const [name, value] of Object.entries(calls)) {
    if (value === -1 || (Array.isArray(value) && value.length === 0))
      throw new Error(`TODO: fill in the constants of the client, such as ${name}`);
    // Without servers, the machines themselves run this file, and an exit would count as their crash.
    if (typeof value === 'function' && address) calls[name] = exitingOnMistake(value);
  }
  const acquire = async (key, lost, signal) => (await calls.acquire(address, key, lost, signal)) ?? null;
  const functions = {
    put: (key, value, signal) => calls.put(address, key, value, signal),
    get: (key, signal) => calls.get(address, key, signal),
    // skerry only requires a call of lost if that parameter has no default.
    acquire: given.reportsLoss ? acquire : (key, lost = undefined, signal) => acquire(key, lost, signal),
    transfer: (from, to, amount, signal) => calls.transfer(address, from, to, amount, signal),
    balance: (account, signal) => calls.balance(address, account, signal),
    book: (steps, signal) => calls.book(address, steps, signal),
    booked: (service, signal) => calls.booked(address, service, signal),
  };
  const offered = Object.entries(given).map(([name, value]) => [name, functions[name] ?? value]);
  return {
    ...('commit' in given ? { begin: () => begin(calls, address) } : Object.fromEntries(offered)),
    ...('acquire' in given && { release: (_key, lock) => calls.release(lock) }),
    ...(address && {
      useServer(server) {
        address = addresses[server] ?? address;
      },
    }),
    close: calls.closeClient,
  };
}
