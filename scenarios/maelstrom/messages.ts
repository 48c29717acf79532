/** Maelstrom's protocol (its doc/protocol.md): nodes exchange JSON objects, one per line, and answer requests of clients. */

export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

export type MaelstromWire = {
  /** A message between nodes, clients and services. */
  message(envelope: Envelope): void;
};

/** The codes of errors that say that a request had no effect. After any other, its outcome is unknown. */
const definite: readonly unknown[] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

export const isDefinite = ({ code }: Body): boolean => definite.includes(code);

/** After the last request, nodes are left alone for this long. Then clients read for the last time. */
export const quietMs = 10_000;

export const excerpt = (line: string): string => (line.length > 200 ? `${line.slice(0, 200)}…` : line);

/** An error without a stack, which would point to where the mistake was noticed and not to the program. */
export const programMistake = (message: string): Error =>
  Object.assign(new Error(message), { stack: `Error: ${message}` });
