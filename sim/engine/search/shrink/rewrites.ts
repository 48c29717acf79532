/**
 * Random changes to a plan that do not make it smaller by themselves, but let something be removed. Many faults of a failed run are only
 * needed because they steer a client to a certain server, or because together they add up to one long partition.
 */
import type { HostId } from '../../../../protocols/host.ts';
import { distinctBy } from '../../../check/collections.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import { scriptOf, withScript } from '../../run/plan.ts';
import { clientIds, isClient } from '../../scenario/hosts.ts';
import { hostsNamedBy, withRenamedHosts } from '../../scenario/hosts-named.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/scenario.ts';
import { medianUs } from '../../world/distribution.ts';
import type { Fault, TimedFault } from '../../world/spec.ts';
import { groupsOf } from './groups.ts';
import { isMovable, type Leeway } from './leeway.ts';
import { immediate } from './reductions.ts';

export interface RewriteContext {
  readonly random: RandomStream;
  readonly leeway: Leeway;
}

/** Returns undefined if the plan has nothing to which it applies. */
export type Rewrite = (plan: Scenario, context: RewriteContext) => Scenario | undefined;

const lengthUsMin = 1000;

export const anyOf = <T>(items: readonly T[], random: RandomStream): T | undefined =>
  items.length === 0 ? undefined : random.pick(items);

/** A length of time up to that of the run. Each order of magnitude, from a millisecond on, is equally likely. */
function anySpanUs({ durationUs }: Scenario, random: RandomStream): number {
  const doublings = random.below(Math.max(1, Math.ceil(Math.log2(durationUs / 1000))) + 1);
  return 1 + random.below(Math.min(2 ** 30, 1000 * (1 << doublings)));
}

const startOf = ({ atUs = 0 }: { readonly atUs?: number }): number => atUs;
const endOf = ({ atUs = 0, forUs = Infinity }: TimedFault): number => atUs + forUs;
const inOrder = <T extends { readonly atUs?: number }>(entries: readonly T[]): T[] =>
  entries.toSorted((left, right) => startOf(left) - startOf(right));

/** The plan with one fault in place of some others. */
const replacing = (plan: Scenario, old: readonly TimedFault[], line: TimedFault): Scenario => ({
  ...plan,
  faults: inOrder([...plan.faults.filter((other) => !old.includes(other)), line]),
});

/** A fault that lasts from the first beginning of some others to their last end. */
function spanning(lines: readonly TimedFault[], fault: Fault): TimedFault {
  const { forUs: _, ...first } = inOrder(lines)[0]!;
  const forUs = Math.max(...lines.map(endOf)) - startOf(first);
  return { ...first, fault, ...(forUs < Infinity && { forUs }) };
}

const anyMovable = ({ faults }: Scenario, { random, leeway }: RewriteContext): TimedFault | undefined =>
  leeway.mayRetime ? anyOf(faults.filter(isMovable), random) : undefined;

/** Changes one operation, and those that belong to it. */
const ofGroup =
  (
    change: (
      group: readonly ScriptedOperation[],
      plan: Scenario,
      context: RewriteContext,
    ) => ScriptedOperation[] | undefined,
  ): Rewrite =>
  (plan, context) => {
    const group = anyOf(groupsOf(scriptOf(plan)), context.random);
    const changed = group && change(group, plan, context);
    if (changed === undefined) return undefined;
    return withScript(
      plan,
      inOrder(scriptOf(plan).map((operation) => changed[group!.indexOf(operation)] ?? operation)),
    );
  };

const movedOperation = ofGroup((group, plan, { random }) => {
  const byUs = Math.max(1 - group[0]!.atUs, random.pick([-1, 1]) * anySpanUs(plan, random));
  return group.map((operation) => ({ ...operation, atUs: operation.atUs + byUs }));
});

const otherClient = ofGroup((group, plan, { random, leeway }) => {
  const able = clientIds(plan.workload.clients).filter(
    (id) => id !== group[0]!.client && group.every((operation) => leeway.mayPerform(id, operation)),
  );
  const client = anyOf(able, random);
  return client === undefined ? undefined : group.map((operation) => ({ ...operation, client }));
});

const otherServer = ofGroup((group, plan, { random, leeway }) => {
  const old = group[0]!.server;
  const alike = leeway.alikeServers(plan).find((ids) => ids.includes(old!)) ?? [];
  const server = anyOf(
    alike.filter((id) => id !== old),
    random,
  );
  return server === undefined ? undefined : group.map((operation) => ({ ...operation, server }));
});

const movedFault: Rewrite = (plan, context) => {
  const line = anyMovable(plan, context);
  if (line === undefined) return undefined;
  const byUs = context.random.pick([-1, 1]) * anySpanUs(plan, context.random);
  return replacing(plan, [line], { ...line, atUs: Math.max(0, startOf(line) + byUs) });
};

const otherLength: Rewrite = (plan, context) => {
  const line = anyMovable(plan, context);
  if (line?.forUs === undefined) return undefined;
  const { forUs } = line;
  const lengthsUs = [
    2 * forUs,
    forUs + anySpanUs(plan, context.random),
    forUs + plan.durationUs,
    Math.max(lengthUsMin, Math.ceil(forUs / 2)),
  ];
  return replacing(plan, [line], { ...line, forUs: context.random.pick(lengthsUs) });
};

/** Makes the pause before an entry longer or shorter. Everything keeps its order. */
const otherPause: Rewrite = (plan, { random, leeway }) => {
  const { faults } = plan;
  const script = scriptOf(plan);
  const startsUs = [...faults, ...script].map(startOf);
  const fromUs = anyOf(startsUs, random);
  if (fromUs === undefined || !leeway.mayRetime) return undefined;
  const gapUs = fromUs - Math.max(0, ...[...startsUs, ...faults.map(endOf)].filter((atUs) => atUs < fromUs));
  const spanUs = anySpanUs(plan, random);
  const byUs = Math.max(
    Math.min(0, 1 - gapUs),
    random.pick([spanUs, -spanUs, -random.below(Math.min(2 ** 30, gapUs) + 1)]),
  );
  const moved = (atUs: number) => (atUs >= fromUs ? atUs + byUs : atUs);
  const movedLine = (line: TimedFault): TimedFault => {
    const atUs = moved(startOf(line));
    if (line.forUs === undefined) return { ...line, atUs };
    const forUs = moved(endOf(line)) - atUs;
    return { ...line, atUs, forUs: isMovable(line) ? forUs : Math.min(forUs, line.forUs) };
  };
  return withScript(
    { ...plan, faults: faults.map(movedLine) },
    plan.workload.script?.map((operation) => ({ ...operation, atUs: moved(operation.atUs) })),
  );
};

const swapping = (first: HostId, other: HostId) => (id: HostId) =>
  id === first ? other : id === other ? first : id;

const withRenamedFaults = (plan: Scenario, rename: (id: HostId) => HostId): Scenario => ({
  ...plan,
  faults: plan.faults.map((line) => ({ ...line, fault: withRenamedHosts(line.fault, rename) })),
});

/** Two servers trade their faults, and half of the time their operations, too. */
const swappedServers: Rewrite = (plan, { random, leeway }) => {
  const [first, other] = random.shuffled(anyOf(leeway.alikeServers(plan), random) ?? []);
  if (other === undefined) return undefined;
  const rename = swapping(first!, other);
  const { core, workload } = plan;
  const swapped = {
    ...withRenamedFaults(plan, rename),
    core: typeof core === 'string' ? core : core.map(rename),
  };
  if (random.below(2) === 0) return swapped;
  return withScript(
    swapped,
    workload.script?.map((operation) =>
      operation.server === undefined ? operation : { ...operation, server: rename(operation.server) },
    ),
  );
};

/** Two clients trade their operations and their faults. */
const swappedClients: Rewrite = (plan, { random, leeway }) => {
  const [first, other] = random.shuffled(clientIds(plan.workload.clients));
  if (other === undefined || plan.workload.script === undefined || !leeway.areTargetedAlike(first!, other))
    return undefined;
  const rename = swapping(first!, other);
  const traded = scriptOf(plan).filter(({ client }) => rename(client) !== client);
  if (!traded.every((operation) => leeway.mayPerform(rename(operation.client), operation))) return undefined;
  return withScript(
    withRenamedFaults(plan, rename),
    scriptOf(plan).map((operation) => ({ ...operation, client: rename(operation.client) })),
  );
};

/** One fault lasts as long as it and another one of its kind did. Two kills or pauses become one of both machines. */
const mergedFaults: Rewrite = (plan, context) => {
  const line = anyMovable(plan, context);
  const other = anyOf(
    plan.faults.filter((each) => each !== line && each.fault.kind === line?.fault.kind),
    context.random,
  );
  if (line === undefined || other === undefined) return undefined;
  const { fault } = line;
  const targets = distinctBy([...hostsNamedBy(fault), ...hostsNamedBy(other.fault)]);
  if (fault.kind === 'kill')
    return replacing(plan, [line, other], { ...line, fault: { ...immediate(fault), targets } });
  return replacing(
    plan,
    [line, other],
    spanning([line, other], fault.kind === 'pause' ? { ...fault, targets } : fault),
  );
};

/** One lasting fault takes the place of one, some or all of the faults of a machine. */
const widerFault: Rewrite = (plan, context) => {
  const { random, leeway } = context;
  const line = anyMovable(plan, context);
  const host = line && anyOf(hostsNamedBy(line.fault), random);
  if (line === undefined || host === undefined) return undefined;
  const fault = anyOf(
    random.below(4) === 0 ? leeway.stopsOf(host) : networkFaults(line.fault, host, plan, context),
    random,
  );
  if (fault === undefined) return undefined;
  const others = plan.faults.filter(
    (other) => other !== line && isMovable(other) && hostsNamedBy(other.fault).includes(host),
  );
  const reachUs = random.pick([0, anySpanUs(plan, random), plan.durationUs / 4, Infinity]);
  const isCovered = (other: TimedFault) =>
    fault.kind === 'packet'
      ? other.fault.kind === 'packet' && other.fault.message === fault.message
      : other.fault.kind !== 'kill' || random.below(2) === 0;
  const old = [
    line,
    ...others.filter((other) => Math.abs(startOf(other) - startOf(line)) <= reachUs && isCovered(other)),
  ];
  const wide = spanning(old.map(withLength), fault);
  const forUs = wide.forUs && wide.forUs + random.below(2) * anySpanUs(plan, random);
  return replacing(plan, old, { ...wide, ...(forUs && { forUs }) });
};

/** A fault that hits a single message may have no length. It then counts for as long as that message is late. */
function withLength(line: TimedFault): TimedFault {
  const { fault } = line;
  if (fault.kind !== 'packet' || !fault.once) return line;
  return { forUs: Math.max(lengthUsMin, medianUs(fault.delay)), ...line };
}

/** Ways to keep messages from a machine that a fault has named: cut one link, cut it off, or lose all messages of a kind. */
function networkFaults(
  old: Fault,
  host: HostId,
  plan: Scenario,
  { random, leeway }: RewriteContext,
): Fault[] {
  const servers = leeway
    .alikeServers(plan)
    .flat()
    .filter((id) => id !== host);
  const named = hostsNamedBy(old).filter((id) => id !== host);
  const peer = anyOf(named.length > 0 && random.below(3) > 0 ? named : servers, random);
  const sides = [peer === undefined ? [] : [peer], isClient(host) ? [] : servers].filter(
    ({ length }) => length > 0,
  );
  const cuts = sides.map((side): Fault => ({ kind: 'partition', shape: 'groups', groups: [[host], side] }));
  const message = old.kind === 'packet' ? old.message : undefined;
  const losses: Fault[] =
    message === undefined
      ? []
      : [
          {
            kind: 'packet',
            targets: [host],
            message,
            loss: [1, 1],
            duplicate: [0, 1],
            delay: { dist: 'constant', valueUs: 0 },
          },
        ];
  return [...(leeway.mayAdd('partition') ? cuts : []), ...(leeway.mayAdd('packet') ? losses : [])];
}

/** Each is listed as often as it should be tried. */
export const rewrites: readonly Rewrite[] = [
  movedOperation,
  otherClient,
  otherServer,
  movedFault,
  otherLength,
  otherPause,
  swappedServers,
  swappedClients,
  mergedFaults,
  widerFault,
  widerFault,
  widerFault,
];
