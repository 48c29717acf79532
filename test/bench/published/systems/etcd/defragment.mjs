// A client that now and then defragments the only member, and remembers the revision of every value that it sees.
import { always } from 'skerry/assert';
import { call } from './gateway.mjs';

const revisions = new Map();

const ask = (path, request) => call('n', path, request, AbortSignal.timeout(1000));

function note(value, revision) {
  always((revisions.get(value) ?? revision) === revision, 'a write keeps its revision');
  revisions.set(value, revision);
}

export async function put(key, value) {
  const { header } = await ask('kv/put', { key: btoa(key), value: btoa(value) });
  note(btoa(value), header.revision);
  if (Math.random() < Number(process.env.DEFRAGMENT ?? 0.1))
    ask('maintenance/defragment', {}).catch(() => {});
}

export async function get(key) {
  const { kvs: [entry] = [] } = await ask('kv/range', { key: btoa(key) });
  if (entry === undefined) return null;
  note(entry.value, entry.mod_revision);
  return atob(entry.value);
}
