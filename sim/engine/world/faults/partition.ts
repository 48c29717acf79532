/** Stops machines from reaching each other. */
import type { HostId } from '../../../../protocols/host.ts';
import { combineHashes, hashText } from '../../kernel/choices.ts';
import type { Machine } from '../machines/machine.ts';
import type { Partition } from '../network/link-faults.ts';
import type { Fault, FaultOf } from '../spec.ts';
import type { FaultContext } from './context.ts';
import { addTo, aimedAt, type FaultInjector, type Injection } from './injector.ts';

type PartitionOf<S extends FaultOf<'partition'>['shape']> = FaultOf<'partition'> & { readonly shape: S };

const shapes = ['halves', 'isolate', 'one-way', 'bridge', 'ring', 'random'] as const;
/** What a nemesis chooses from unless it names variants: the first three are twice as likely as the others. */
const usual = [...shapes, ...shapes.slice(0, 3)];

export const partition: FaultInjector<'partition'> = {
  inject(fault, context) {
    switch (fault.shape) {
      case 'groups':
        return groups(fault.groups, context);
      case 'halves':
        return halves(fault, context);
      case 'isolate':
        return isolate(fault, context);
      case 'one-way':
        return oneWay(fault, context);
      case 'ring':
        return ring(fault, context);
      case 'bridge':
        return bridge(context);
      case 'random':
        return random(fault, context);
    }
  },

  draw(random, targets, _, { variants = usual }) {
    const kind = 'partition';
    const shape = random.pick(
      variants === usual ? usual : shapes.filter((shape) => variants.includes(shape)),
    );
    switch (shape) {
      case 'isolate':
        return { kind, shape, targets };
      case 'one-way':
        return random.below(2) === 0
          ? { kind, shape, from: targets, to: 'all' }
          : { kind, shape, from: 'all', to: targets };
      default:
        return { kind, shape };
    }
  },

  isDown: (variants = usual) => variants.every((shape) => shape === 'isolate'),

  variants: shapes,

  variantsOf(fault, { servers }) {
    if (fault.shape !== 'groups') return [fault.shape];
    // A server that is in no group reaches both sides.
    return [servers.every((id) => fault.groups.some((group) => group.includes(id))) ? 'halves' : 'bridge'];
  },
};

/** @param others machines that are in no group, and reach all of them */
function groups(
  groups: readonly (readonly HostId[])[],
  context: FaultContext,
  others: readonly HostId[] = [],
): Injection {
  const fault: Fault = { kind: 'partition', shape: 'groups', groups };
  return cut(fault, [...groups.flat(), ...others], context.separates(groups), context);
}

function halves(fault: Fault, context: FaultContext): Injection {
  const order = context.shuffled(context.servers);
  const majority = Math.floor(order.length / 2) + 1;
  const sides = withClients(order.slice(0, majority), order.slice(majority), context);
  const injection = groups(sides, context);
  // A script cannot contain an empty group. It has to repeat the random choices instead.
  return sides.every(({ length }) => length > 0) ? injection : { ...injection, fault };
}

/** Adds each client to one of two groups of servers. */
function withClients(left: readonly Machine[], right: readonly Machine[], context: FaultContext): HostId[][] {
  const sides = [[...left], [...right]];
  for (const client of context.clients) sides[context.below(2)]!.push(client);
  return sides.map(idsOf);
}

function isolate(fault: PartitionOf<'isolate'>, context: FaultContext): Injection | undefined {
  const targets = context.targetsToDown(fault.targets);
  if (targets.length === 0) return undefined;
  const isTarget = context.mask(targets);
  const isCutOff = context.mask([...context.servers, ...targets]);
  const blocks = (from: number, to: number) =>
    (isTarget[from] === 1 && isCutOff[to] === 1) || (isTarget[to] === 1 && isCutOff[from] === 1);
  const { fault: concrete, hosts } = aimedAt(fault, targets);
  return { ...cut(concrete, hosts, blocks, context), down: targets };
}

function oneWay(fault: PartitionOf<'one-way'>, context: FaultContext): Injection | undefined {
  // The smaller side is chosen first, and the other one among the remaining machines, so that no machine is on both.
  const isFromAll = fault.from === 'all';
  const first = context.targets(isFromAll ? fault.to : fault.from);
  const rest = context.servers.filter((machine) => !first.includes(machine));
  const second = context
    .choose(isFromAll ? fault.from : fault.to, rest)
    .filter((machine) => !first.includes(machine));
  const [from, to] = isFromAll ? [second, first] : [first, second];
  if (from.length === 0 || to.length === 0) return undefined;
  const [isSource, isTarget] = [context.mask(from), context.mask(to)];
  const blocks = (source: number, target: number) => isSource[source] === 1 && isTarget[target] === 1;
  return cut({ ...fault, from: idsOf(from), to: idsOf(to) }, idsOf([...from, ...to]), blocks, context);
}

function ring(fault: Fault, context: FaultContext): Injection | undefined {
  const order = context.shuffled(context.servers);
  const size = order.length;
  if (size < 3) return undefined;
  const majority = Math.floor(size / 2) + 1;
  const place = new Int16Array(context.world.names.length).fill(-1);
  for (const [index, machine] of order.entries()) place[machine.index] = index;
  // As in Jepsen, an even majority has one neighbour more on one side.
  const before = Math.floor(majority / 2);
  const blocks = (from: number, to: number) => {
    const [source, target] = [place[from]!, place[to]!];
    return source >= 0 && target >= 0 && (source - target + before + size) % size >= majority;
  };
  return cut(fault, idsOf(order), blocks, context);
}

function bridge(context: FaultContext): Injection | undefined {
  const [middle, ...rest] = context.shuffled(context.servers);
  if (middle === undefined || rest.length < 2) return undefined;
  const half = Math.ceil(rest.length / 2);
  return groups(withClients(rest.slice(0, half), rest.slice(half), context), context, [middle.id]);
}

/** Decides again for every packet, always the same for one link, instead of storing all pairs of machines. */
function random(fault: Fault, context: FaultContext): Injection | undefined {
  if (context.servers.length < 2) return undefined;
  const { world } = context;
  const { choices, names, servers } = world;
  const { label } = context.options;
  const hash = hashText(`${label} cuts`);
  const blocks = (from: number, to: number) => {
    if (from === to || !world.isServer(from) || !world.isServer(to)) return false;
    const text = choices.needsLabels ? `${label} cuts ${names[from]}>${names[to]}` : '';
    return choices.draw(combineHashes(combineHashes(hash, from), to), 0, 3, text) === 2;
  };
  return cut(fault, [...servers], blocks, context);
}

function cut(
  fault: Fault,
  hosts: readonly HostId[],
  blocks: Partition['blocks'],
  { world }: FaultContext,
): Injection {
  const partition: Partition = { blocks, affected: 0 };
  return {
    fault,
    hosts,
    undo: addTo(world.network.path.partitions, partition),
    tookEffect: () => partition.affected > 0,
  };
}

const idsOf = (machines: readonly Machine[]): HostId[] => machines.map(({ id }) => id);
