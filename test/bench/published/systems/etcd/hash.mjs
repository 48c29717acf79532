// Writes go to n2, and reads to n1. Each write also asks n1 for its hash, which makes n1 commit its database.
import { call, getAt, putAt } from './gateway.mjs';

export function put(key, value) {
  call('n1', 'maintenance/hash', {}).catch(() => {});
  return putAt('n2', key, value);
}

export const get = (key) => getAt('n1', key);
