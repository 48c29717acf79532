/** Reads the lines that a node prints, as strictly as Maelstrom does. */
import { isMap } from '../../sim/check/plain.ts';
import { type Envelope, excerpt, programMistake } from './messages.ts';
import { isService } from './services.ts';

/** `id` is Maelstrom's own number of a message, which a node may pass on with it. */
const fields: readonly string[] = ['src', 'dest', 'body', 'id'];

/** @throws Error the line is not a message between nodes, clients and services */
export function parseEnvelope(line: string, nodes: readonly string[]): Envelope {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    // Explained below.
  }
  const flaw = flawIn(value, nodes);
  if (flaw === undefined) return value as Envelope;
  throw programMistake(`this line of standard output is not a message: ${excerpt(line)} (${flaw})`);
}

function flawIn(value: unknown, nodes: readonly string[]): string | undefined {
  if (!isMap(value) || !('body' in value)) return 'write logs to standard error';
  if (!isMap(value.body) || typeof value.body.type !== 'string') return 'its body must have a type';
  for (const field of ['src', 'dest']) {
    const name = value[field];
    if (typeof name !== 'string' || !(nodes.includes(name) || isService(name) || /^c\d+$/.test(name)))
      return `its ${field} must be a node, a client or a service`;
  }
  const extra = Object.keys(value).find((field) => !fields.includes(field));
  return extra === undefined ? undefined : `the field ${extra} belongs in its body`;
}
