/** Faults in words: as a noun, when they begin, and when they end. */
import type {
  Distribution,
  Fault,
  FaultFacts,
  FaultOf,
  Ratio,
  Targets,
  TimedFault,
} from '../../sim/engine/index.ts';
import { span } from '../numbers.ts';

/** A fault of a script as a noun, with its time: `the pause of c2 at 5.1 s`. */
export function faultName({ fault, atUs }: Pick<TimedFault, 'fault' | 'atUs'>): string {
  // A fault for one packet waits for that packet, which may come much later.
  const when = fault.kind === 'packet' && fault.once === true ? 'after' : 'at';
  return `the ${noun(fault)}${atUs === undefined || (atUs === 0 && when === 'after') ? '' : ` ${when} ${Math.round(atUs / 1000) / 1000} s`}`;
}

function noun(fault: Fault): string {
  switch (fault.kind) {
    case 'partition':
      return partitionNoun(fault);
    case 'packet':
      if (fault.once === true) return `${onePacketFate(fault)} ${onePacketText(fault)}`;
      return `bad links of ${targetsText(fault.targets)}`;
    case 'hold':
      return `delayed packets of ${targetsText(fault.targets)}`;
    case 'bandwidth':
      return `limited bandwidth of ${targetsText(fault.targets)}`;
    case 'kill':
      return `kill of ${targetsText(fault.targets)}`;
    case 'disk':
      return `${diskNouns[fault.shape]} of ${targetsText(fault.targets)}`;
    case 'pause':
      return `pause of ${targetsText(fault.targets)}`;
    case 'slow':
      return `slow processor of ${targetsText(fault.targets)}`;
    case 'restart':
      return `restart of ${targetsText(fault.targets)}`;
    case 'clock': {
      if ('skipUs' in fault) return `early timeout of ${targetsText(fault.targets)}`;
      const what = 'offsetUs' in fault ? 'clock jump' : 'driftPpm' in fault ? 'clock drift' : 'stopped clock';
      return `${what} of ${targetsText(fault.targets)}`;
    }
    case 'byzantine':
      return `conflicting messages of ${targetsText(fault.targets)}`;
    case 'dns':
      return `DNS failures of ${targetsText(fault.targets)}`;
    case 'members': {
      const servers = 'servers' in fault ? fault.servers : fault.targets;
      return `request to ${changeText(fault, servers === 'one-spare' ? 'a spare server' : targetsText(servers))}`;
    }
    case 'chore':
      return `${fault.name ?? 'chore'} on ${targetsText(fault.targets)}`;
    case 'client':
      return `${fault.action === 'cancel' ? 'cancelled call' : 'replacement'} of ${targetsText(fault.targets)}`;
  }
}

const onePacketText = ({ message = 'packet', from, targets }: FaultOf<'packet'>): string =>
  `${message}${from === undefined ? '' : ` from ${from}`} to ${targetsText(targets)}`;

const onePacketFate = ({ loss, duplicate, held }: FaultOf<'packet'>) =>
  loss[0] > 0 ? 'lost' : duplicate[0] > 0 ? 'duplicated' : held ? 'held' : 'delayed';

const diskNouns = {
  slow: 'slow disk',
  'io-error': 'disk errors',
  'failed-sync': 'failed syncs',
  full: 'full disk',
  corrupt: 'corrupt reads',
  misdirect: 'misdirected writes',
  lie: 'ignored syncs',
} as const;

function partitionNoun(fault: FaultOf<'partition'>): string {
  switch (fault.shape) {
    case 'groups':
      return `partition ${groupsText(fault.groups)}`;
    case 'one-way':
      return `one-way partition from ${targetsText(fault.from)} to ${targetsText(fault.to)}`;
    case 'isolate':
      return `isolation of ${targetsText(fault.targets)}`;
    case 'halves':
      return 'partition into halves';
    default:
      return `${fault.shape} partition`;
  }
}

/** How a fault began: `n1 and n2 were paused`. */
export function faultBegan({ fault, hosts, forUs }: FaultFacts): string {
  const names = listed(hosts);
  const [is, was] = hosts.length === 1 ? (['', 'was'] as const) : (['s', 'were'] as const);
  switch (fault.kind) {
    case 'partition':
      return partitionBegan(fault, hosts);
    case 'packet':
      if (fault.once === true) return `the next ${onePacketText(fault)} was to be ${onePacketFate(fault)}`;
      return `the links of ${names} ${packetText(fault)}`;
    case 'hold':
      return `packets from and to ${names} were held back`;
    case 'bandwidth':
      return `the links of ${names} were limited to ${fault.bytesPerSecond} bytes per second`;
    case 'kill': {
      const isLater = fault.afterEffects?.some((effects) => effects > 0);
      const unsent = fault.unsentTo && `, before the last messages to ${listed(fault.unsentTo)} had left`;
      return `${names} ${was} ${isLater ? 'about to be ' : ''}killed${unsent ?? ''}`;
    }
    case 'pause':
      return `${names} ${was} paused${forUs === undefined ? '' : ` for ${span(forUs)}`}`;
    case 'slow':
      return `the processor${is} of ${names} became slow`;
    case 'restart':
      return restartText(names, fault, hosts.length === 1);
    case 'disk':
      return `the disk${is} of ${names} ${diskTexts[fault.shape]}`;
    case 'clock':
      return `the clock${is} of ${names} ${clockText(fault)}`;
    case 'byzantine':
      return `${names} began to send conflicting messages to ${listed(fault.deceived ?? [])}`;
    case 'dns':
      return `${names} could not resolve ${fault.odds[0] < fault.odds[1] ? 'some' : 'any'} names`;
    case 'members':
      return `the operator was asked to ${changeText(fault, names)}`;
    case 'chore':
      return `the operator asked for ${fault.name ?? 'a chore'} on ${names}`;
    case 'client':
      return fault.action === 'cancel'
        ? `${names} cancelled ${hosts.length === 1 ? 'its call' : 'their calls'}`
        : `${names} ${was} told to close, and to start afresh`;
  }
}

const changeText = ({ change }: FaultOf<'members'>, servers: string) =>
  change === 'addLearner' ? `add ${servers} as a learner` : `${change} ${servers}`;

/** How a fault ended: `n1 and n2 resumed`. */
export function faultEnded({ fault, hosts }: FaultFacts): string {
  const names = listed(hosts);
  const [is, was] = hosts.length === 1 ? (['', 'was'] as const) : (['s', 'were'] as const);
  switch (fault.kind) {
    case 'partition':
      return fault.shape === 'isolate'
        ? `the isolation of ${names} ended`
        : `the ${partitionNoun(fault)} healed`;
    case 'packet':
      return `the links of ${names} became reliable again`;
    case 'hold':
      return `the packets held back for ${names} were released`;
    case 'bandwidth':
      return `the links of ${names} had their full bandwidth again`;
    case 'kill':
      return `${names} restarted`;
    case 'pause':
      return `${names} resumed`;
    case 'slow':
      return `the processor${is} of ${names} became fast again`;
    case 'restart':
      return `the restarts of ${names} ended`;
    case 'disk':
      return `the disk${is} of ${names} worked again`;
    case 'clock':
      return `the clock${is} of ${names} ${was} corrected`;
    case 'byzantine':
      return `${names} sent the same messages to all again`;
    case 'dns':
      return `${names} could resolve all names again`;
    case 'members':
      return `the operator stopped changing the members`;
    case 'chore':
    case 'client':
      return `the ${noun(fault)} was over`;
  }
}

function partitionBegan(fault: FaultOf<'partition'>, hosts: readonly string[]): string {
  switch (fault.shape) {
    case 'groups': {
      const grouped = new Set(fault.groups.flat());
      const bridge = hosts.filter((host) => !grouped.has(host));
      const exception = bridge.length === 0 ? '' : `, except that ${listed(bridge)} reached both sides`;
      return `the network was partitioned: ${groupsText(fault.groups)}${exception}`;
    }
    case 'one-way':
      return `a ${partitionNoun(fault)} began`;
    case 'isolate':
      return hosts.length === 1
        ? `${listed(hosts)} was isolated from servers, but not from clients`
        : `${listed(hosts)} were isolated from each other and from servers, but not from the remaining clients`;
    case 'ring':
      return `each server ${hosts.length === 3 ? 'heard only the one before it' : 'reached only its neighbors'} in the ring ${hosts.join(', ')}`;
    case 'random':
      return 'a third of the links between servers were cut, chosen at random';
    default:
      return 'the network was partitioned';
  }
}

/** `began to lose 20% of their packets and to delay packets by about 5 ms`. */
function packetText({
  loss,
  duplicate,
  delay,
  reorder,
  corrupt,
  reset,
  rare,
  message,
}: FaultOf<'packet'>): string {
  const isSome = (odds: Ratio | undefined): odds is Ratio => odds !== undefined && odds[0] > 0;
  const percent = ([hits, outOf]: Ratio) => `${Math.round((hits * 1000) / outOf) / 10}%`;
  const delayUs = typicalUs(delay);
  const packets = message === undefined ? 'packets' : `"${message}" messages`;
  const parts = [
    ...(isSome(loss) ? [`lose ${percent(loss)}`] : []),
    ...(isSome(duplicate) ? [`duplicate ${percent(duplicate)}`] : []),
    ...(delayUs > 0 ? [`delay ${packets} by about ${span(delayUs)}`] : []),
    ...(isSome(reorder?.odds) ? [`reorder ${percent(reorder.odds)}`] : []),
    ...(isSome(corrupt) ? [`corrupt ${percent(corrupt)}`] : []),
    ...(isSome(reset) ? [`reset connections at ${percent(reset)}`] : []),
  ];
  return parts.length === 0
    ? 'became unreliable'
    : `began to ${listed(parts).replace('%', () => `% of their ${packets}`)}${rare ? ', especially rare ones' : ''}`;
}

/** A typical value: the median, or the mean where that is simpler. */
function typicalUs(distribution: Distribution): number {
  switch (distribution.dist) {
    case 'constant':
      return distribution.valueUs;
    case 'uniform':
      return (distribution.minUs + distribution.maxUs) / 2;
    case 'normal':
    case 'exponential':
      return distribution.meanUs;
    case 'lognormal':
      return distribution.medianUs;
    case 'pareto':
      return distribution.scaleUs;
  }
}

function restartText(names: string, { how, cycles }: FaultOf<'restart'>, isOne: boolean): string {
  const times = cycles === 1 ? '' : `, ${cycles} times`;
  if (isOne)
    return how === 'crash' ? `${names} began to crash and restart${times}` : `${names} was restarted${times}`;
  return `${names} began to ${how === 'crash' ? 'crash' : 'restart'} one after another${times}`;
}

const diskTexts = {
  slow: 'became slow',
  'io-error': 'began to return errors',
  'failed-sync': 'began to fail syncs',
  full: 'became full',
  corrupt: 'began to return corrupt data',
  misdirect: 'began to write to the wrong place',
  lie: 'began to ignore syncs',
} as const;

function clockText(fault: FaultOf<'clock'>): string {
  if ('offsetUs' in fault)
    return `jumped ${fault.offsetUs < 0 ? 'back' : 'forward'} by ${span(Math.abs(fault.offsetUs))}`;
  if ('skipUs' in fault) return `fired its timers ${span(fault.skipUs)} early`;
  if ('driftPpm' in fault) {
    const ppm = Math.abs(fault.driftPpm);
    const rate = ppm < 10_000 ? `${ppm} ppm` : `${Math.round(ppm / 1000) / 10}%`;
    return `ran ${rate} too ${fault.driftPpm < 0 ? 'slow' : 'fast'}`;
  }
  return 'stopped';
}

/** `{n1, n2} | {n3}`. */
const groupsText = (groups: readonly (readonly string[])[]): string =>
  groups.map((group) => `{${[...group].sort(byNumber).join(', ')}}`).join(' | ');

/** `c1`, `n2`, `n10`. */
const byNumber = (left: string, right: string): number => {
  const [name, other] = [left.replace(/\d+/g, ''), right.replace(/\d+/g, '')];
  if (name !== other) return name < other ? -1 : 1;
  return left.length - right.length || (left < right ? -1 : 1);
};

const targetsText = (targets: Targets): string =>
  typeof targets === 'string' ? targets.replaceAll('-', ' ') : listed(targets);

/** `n1, n2 and n3`. */
export const listed = (words: readonly string[], conjunction: 'and' | 'or' = 'and'): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
