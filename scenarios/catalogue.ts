/** Everything built in that scenario files can name. To add a protocol family, list its folder here. */

import type { Catalogue, Module } from '../sim/engine/index.ts';
import { createCatalogue } from '../sim/engine/scenario/catalogue/catalogue.ts';
import { checks as buildingBlockChecks } from './building-blocks/index.ts';
import * as caching from './caching/index.ts';
import * as clocks from './clocks/index.ts';
import * as contracts from './contracts/index.ts';
import * as coordination from './coordination/index.ts';
import * as discovery from './discovery/index.ts';
import * as election from './election/index.ts';
import * as events from './events/index.ts';
import * as faults from './faults/index.ts';
import * as general from './general/index.ts';
import * as gossip from './gossip/index.ts';
import * as ids from './ids/index.ts';
import * as locks from './locks/index.ts';
import * as maelstrom from './maelstrom/index.ts';
import * as membership from './membership/index.ts';
import * as pbft from './pbft/index.ts';
import * as placement from './placement/index.ts';
import * as programs from './programs/index.ts';
import * as raft from './raft/index.ts';
import * as replication from './replication/index.ts';
import * as shards from './shards/index.ts';
import * as traffic from './traffic/index.ts';
import * as transactions from './transactions/index.ts';

/** By the names of their folders. */
export const families: Readonly<Record<string, Module>> = {
  general,
  contracts,
  'building-blocks': { checks: buildingBlockChecks },
  raft,
  pbft,
  replication,
  placement,
  caching,
  gossip,
  transactions,
  events,
  shards,
  traffic,
  coordination,
  locks,
  clocks,
  ids,
  membership,
  discovery,
  election,
  maelstrom,
  programs,
  faults,
};

export const catalogue: Catalogue = createCatalogue(...Object.values(families));
