/** A map that is divided among several Raft groups. */

import { groupView } from '../../protocols/shards/group.ts';
import { shards } from '../../protocols/shards/main.ts';
import { defineSometimes, type Selector, select } from '../../sim/check/index.ts';
import { raftServer, stateMachine } from '../building-blocks/log-servers.ts';
import { hasChangedMembers } from '../building-blocks/replicas.ts';
import { madeFor } from '../general/made-for.ts';
import { knownBad } from './known-bad.ts';
import { moving } from './workload.ts';

export const protocols = [shards, ...knownBad];

export const workloads = [moving];

const shardGroup = select(stateMachine, groupView.of);

/** A sometimes assertion about any group of a server, which exposes its groups under their names. */
const inSomeGroup = <State>(
  name: string,
  about: string,
  selector: Selector<State>,
  isTrue: (group: State) => boolean,
) =>
  defineSometimes<object>(name, about, ({ state = {} }) =>
    Object.entries(state).some(([mount, exposed]) => {
      const group = mount === 'map' ? undefined : selector(exposed);
      return group !== undefined && isTrue(group);
    }),
  );

export const checks = madeFor(
  ['shards'],
  inSomeGroup(
    'shard-moved',
    'A group takes over a shard from another one.',
    shardGroup,
    ({ adopted }) => adopted > 0,
  ),
  inSomeGroup('shard-split', 'A group divides a shard into two.', shardGroup, ({ split }) => split > 0),
  inSomeGroup(
    'servers-replaced',
    "A group gains a server, which receives all of the group's data.",
    raftServer,
    hasChangedMembers,
  ),
);
