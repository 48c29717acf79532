/** The requests that Maelstrom's key-value services have in common: `read`, `write` and `cas`. */
import { same } from '../../sim/check/plain.ts';
import type { Body } from './messages.ts';

/** The values of a store, by keys as JSON. */
export type Entries = Readonly<Record<string, unknown>>;

/** Applies a request to a store. `entries` are the new ones, if it changes any. */
export function applied(entries: Entries, body: Body): { readonly reply: Body; readonly entries?: Entries } {
  const key = JSON.stringify(body.key);
  const isPresent = Object.hasOwn(entries, key);
  const failed = (code: number, text: string) => ({ reply: { type: 'error', code, text } });
  const stored = (value: unknown) => ({
    reply: { type: `${body.type}_ok` },
    ...(!(isPresent && same(entries[key], value)) && { entries: { ...entries, [key]: value } }),
  });
  switch (body.type) {
    case 'read':
      return isPresent
        ? { reply: { type: 'read_ok', value: entries[key] } }
        : failed(20, 'key does not exist');
    case 'write':
      return stored(body.value);
    case 'cas':
      if (!isPresent && body.create_if_not_exists !== true) return failed(20, 'key does not exist');
      if (!isPresent || same(entries[key], body.from)) return stored(body.to);
      return failed(22, `expected ${JSON.stringify(body.from)}, but had ${JSON.stringify(entries[key])}`);
    default:
      return failed(10, `there is no request ${body.type}`);
  }
}
