import type { QuorumSizes } from '../../building-blocks/quorum.ts';
import { type Handlers, recovering } from '../../building-blocks/recovering.ts';
import { storeContract } from '../../contracts/store.ts';
import { type Host, type HostId, type Program, Refused, type RequestOf } from '../../host.ts';
import type { Resolution } from '../conflicts/resolution.ts';
import { digestOf, startAntiEntropy, storeAll, Trees } from './anti-entropy.ts';
import { demandsOf } from './consistency.ts';
import { type ServerContext, storeHere } from './context.ts';
import { Coordinator, knownHere } from './coordinator.ts';
import { deliverHints } from './handoff.ts';
import type { Level } from './level.ts';
import { Members } from './members.ts';
import { type LeaderlessWire, leaderlessShapes, type PeerWire } from './messages.ts';
import type { LeaderlessOptions } from './options.ts';
import { Placement } from './placement.ts';
import { neededOf, quorumsOf } from './regions.ts';
import type { Rules } from './rules.ts';
import { Table } from './table.ts';
import { mayForget, Tombstones } from './tombstones.ts';
import { type LeaderlessView, leaderlessView, noStatistics } from './view.ts';

/** The program of a server. */
export function leaderlessServer(
  options: LeaderlessOptions,
  rules: Rules,
  resolution: Resolution,
): Program<LeaderlessWire> {
  return (host) => {
    host.accept(leaderlessShapes(resolution));
    return recovering(host, () => open(host, options, rules, resolution), {
      get: ({ coordinator }, { key, consistency, atLeast }) => coordinator.get(key, consistency, atLeast),
      stamp: ({ coordinator }, { key, consistency }) => coordinator.stamp(key, consistency),
      async write({ coordinator }, { key, state, consistency }) {
        await coordinator.write(key, state, consistency);
        return null;
      },
      change: ({ members }, request) => members.change(request),
      membership: ({ node }) => node.placement.membership,
      status: ({ view: { members, hints, statistics, versions, deleted } }) => ({
        members,
        hints,
        statistics: { ...statistics },
        keys: versions.size - deleted.size,
      }),
      ...staged({
        read: ({ node }, { key }) => knownHere(node, key),
        async store({ node }, { key, state }) {
          await storeHere(node, key, state);
          return null;
        },
        async hint({ node }, { target, key, state }) {
          await node.table.hint(target, key, state);
          return null;
        },
        compare: ({ trees }, { subtrees }) => ({ hashes: subtrees.map((subtree) => trees.hash(subtree)) }),
        async exchange({ node, trees }, { leaves, entries }) {
          await storeAll(node, entries);
          return { entries: trees.entriesUnder(leaves) };
        },
        mayForget: ({ node }, ask) => ({ yes: mayForget(node, ask) }),
        async forget({ node }, { key, state }) {
          await node.table.forget(key, state);
          return null;
        },
        prepare: ({ members }, { ballot }) => members.reconfiguration.prepare(ballot),
        accept: ({ members }, { ballot, configuration }) =>
          members.reconfiguration.accept({ ballot, configuration }),
        floor: ({ node }) => ({ time: node.table.floor }),
        isReady: ({ members }) => ({ yes: members.isReady() }),
      }),
    });
  };
}

type Server = Awaited<ReturnType<typeof open>>;

/** The handlers of requests between servers, which must know the same members. */
const staged = (handlers: Required<Handlers<PeerWire, Server>>) =>
  Object.fromEntries(
    Object.entries(handlers).map(([kind, handle]) => [
      kind,
      (server: Server, ask: { readonly stage: number }, from: HostId) =>
        server.members.serve(ask.stage, from, () => handle(server, ask as never, from)),
    ]),
  ) as Handlers<LeaderlessWire, Server>;

async function open(
  host: Host<LeaderlessWire>,
  options: LeaderlessOptions,
  rules: Rules,
  resolution: Resolution,
) {
  const table = await Table.open(host.disk, resolution, options.compactionRecords);
  const placement = new Placement(host.peers, options.replicas);
  if (table.membership !== null) placement.membership = table.membership;
  const node: ServerContext = {
    host,
    table,
    placement,
    resolution,
    options,
    rules,
    statistics: noStatistics(),
    async call(to, kind, ask) {
      const request = { ...ask, stage: placement.stage } as RequestOf<LeaderlessWire, typeof kind>;
      const reply = await host.call(to, kind, request, { timeoutMs: options.callTimeout });
      if (reply === null || !('outdated' in reply)) return reply as never;
      await members.adopt(reply.outdated);
      throw new Refused(`${to} knows a later membership`);
    },
    send: (to, kind, ask) =>
      host.send(to, kind, { ...ask, stage: placement.stage } as RequestOf<LeaderlessWire, typeof kind>),
  };
  const trees = new Trees(node);
  const tombstones = new Tombstones(node);
  const coordinator = new Coordinator(node);
  const view = viewOf(node, trees, tombstones, coordinator, () => members.isReady());
  const members: Members = new Members(node, trees);
  host.expose(() => view);
  host.report(storeContract, () => ({ type: 'sizes', ...view.quorums }));
  if (options.hintedHandoff || rules.isSloppy(options)) deliverHints(node);
  if (rules.comparesTrees(options)) startAntiEntropy(node, trees);
  tombstones.startForgetting();
  return { node, trees, view, members, coordinator };
}

function quorumSizes({ host, placement, options, rules }: ServerContext): QuorumSizes {
  const { reads, writes } = demandsOf(options);
  const some = placement.replicasOfRange(placement.rangesOf(host.id)[0] ?? 0);
  const needed = (level: Level) => neededOf(quorumsOf(level, some, host.id, options.regions));
  return {
    // With a sloppy quorum, any server may stand in for a replica.
    replicas: rules.isSloppy(options) ? placement.nodes.length : some.length,
    read: needed(reads),
    write: needed(writes),
  };
}

/** Creates the view, and updates it together with the trees and tombstones whenever the table changes. */
function viewOf(
  node: ServerContext,
  trees: Trees,
  tombstones: Tombstones,
  coordinator: Coordinator,
  isReady: () => boolean,
): LeaderlessView {
  const { host, table, placement, resolution, statistics } = node;
  const versions = new Map<string, number>();
  const times = new Map<string, number>();
  const deleted = new Set<string>();
  let owed = { changes: 0, times: noHints };
  let quorums = { membership: placement.membership, sizes: quorumSizes(node) };
  table.onChange((key, state) => {
    const digest = state === undefined ? 0 : digestOf(key, state);
    trees.replace(key, versions.get(key) ?? 0, digest);
    tombstones.changed(key, state);
    if (state === undefined) {
      versions.delete(key);
      times.delete(key);
      deleted.delete(key);
      return;
    }
    versions.set(key, digest);
    if (resolution.isTombstone(state)) deleted.add(key);
    else deleted.delete(key);
    if (resolution.needsTime) times.set(key, resolution.timeOf(state));
  });
  return leaderlessView.mark<LeaderlessView>({
    role: 'node',
    get members() {
      return placement.nodes;
    },
    get stage() {
      return placement.stage;
    },
    incarnation: table.incarnation,
    versions,
    times,
    deleted,
    sketch() {
      const stored = [...table.states].map(([key, state]) => [key, resolution.found(state).values] as const);
      return {
        data: Object.fromEntries(stored.map(([key, all]) => [key, all.length > 1 ? all : (all[0] ?? null)])),
      };
    },
    stores: (key) => placement.replicasOf(key).includes(host.id),
    replicaSince: (key) => placement.replicaSince(host.id, key),
    hasTakenOver: (key) => isReady() && placement.setsOf(key)[1]?.includes(host.id) === true,
    get hints() {
      return [...table.hints.values()].reduce((count, hints) => count + hints.size, 0);
    },
    get owed() {
      if (!resolution.needsTime) return noHints;
      const changes = table.hintChanges;
      if (owed.changes !== changes) owed = { changes, times: timesOfHints(node) };
      return owed.times;
    },
    get reported() {
      return coordinator.reported;
    },
    rounds: coordinator.rounds,
    get log() {
      return table.log;
    },
    get quorums() {
      const { membership } = placement;
      if (quorums.membership !== membership) quorums = { membership, sizes: quorumSizes(node) };
      return quorums.sizes;
    },
    statistics,
  });
}

const noHints: ReadonlyMap<string, number> = new Map();

const timesOfHints = ({ table, resolution }: ServerContext): ReadonlyMap<string, number> =>
  new Map(
    [...table.hints].flatMap(([target, hints]) =>
      [...hints].map(([key, state]) => [`${target} ${key}`, resolution.timeOf(state)] as const),
    ),
  );
