import type { Protocol } from '../../protocols/protocol.ts';

/** A protocol under another name, usually because one of its rules was replaced by a bug that the checks must find. */
export function variant(name: string, about: string, protocol: Protocol): Protocol {
  return { ...protocol, name, about };
}
