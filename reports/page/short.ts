import { cut } from '../printable.ts';

/** A JSON value in one line, cut if it is long. */
export function short(value: unknown, most = 160): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? 'nothing');
  return cut(text, most);
}
