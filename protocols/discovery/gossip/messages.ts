/** The messages between servers of the registry, and those of its clients. */

import {
  count,
  flag,
  nothing,
  nullable,
  number,
  object,
  oneOf,
  record,
  text,
} from '../../building-blocks/shape.ts';
import type { Shapes } from '../../host.ts';
import type { Entry, Lease } from '../backend.ts';

/** When a server answered, by its own clock. Valid until the server restarts. */
export type Stamp = { readonly life: string; readonly atMs: number };

export type GossipRegistryWire = {
  /**
   * Renews a registration. `stamp` is from the last answer to this client. Without a valid one nothing is stored, and the
   * client has to ask again with the stamp of the answer.
   */
  renew(request: { readonly entry: Entry; readonly stamp: Stamp | null }): {
    readonly stamp: Stamp;
    readonly isStored: boolean;
  };
  /** Everything that the server knows, for other servers. */
  pull(request: null): { readonly leases: readonly Lease[]; readonly isComplete: boolean };
  /** @throws Refused the server has just started, and may not know all instances */
  list(request: { readonly service: string }): { readonly leases: readonly Lease[] };
};

const entry = object({
  service: text,
  address: text,
  port: count,
  version: text,
  metadata: record(text),
  id: text,
  health: oneOf('healthy', 'unhealthy', 'unknown'),
  revision: count,
  isGone: flag,
});

export const registryShapes: Shapes<GossipRegistryWire> = {
  renew: object({ entry, stamp: nullable(object({ life: text, atMs: number })) }),
  pull: nothing,
  list: object({ service: text }),
};
