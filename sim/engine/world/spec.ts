/**
 * What a world is built from, and the faults that happen in it, as plain data: it can be hashed, sent to a worker,
 * shrunk and written to a file. Durations are whole microseconds, probabilities ratios of whole numbers, so that no
 * floating point decides anything.
 */
import type { HostId, Ratio } from '../../../protocols/host.ts';

/** A distribution of durations. */
export type Distribution =
  | { readonly dist: 'constant'; readonly valueUs: number }
  | { readonly dist: 'uniform'; readonly minUs: number; readonly maxUs: number }
  | ({ readonly dist: 'normal'; readonly meanUs: number; readonly stddevUs: number } & Bounds)
  | ({ readonly dist: 'lognormal'; readonly medianUs: number; readonly p99Us: number } & Bounds)
  | ({ readonly dist: 'exponential'; readonly meanUs: number } & Bounds)
  /** `scaleUs` is the smallest value. A smaller `shape` has a heavier tail; `[3, 2]` is a shape of 1.5. */
  | ({ readonly dist: 'pareto'; readonly scaleUs: number; readonly shape: Ratio } & Bounds);

/** Samples outside these inclusive bounds are moved to the nearer one. */
export interface Bounds {
  /** Default: 0. */
  readonly minUs?: number;
  /** Default: 10 seconds, or `minUs` if that is more. */
  readonly maxUs?: number;
}

/** One direction of a link between two machines. */
export interface LinkSpec {
  readonly latency: Distribution;
  /** The odds that a packet is lost. */
  readonly loss: Ratio;
  /** The odds that a packet arrives twice. Each copy has its own latency. */
  readonly duplicate: Ratio;
  /** With these odds a packet is delayed by another `by`, so that later packets overtake it. */
  readonly reorder: { readonly odds: Ratio; readonly by: Distribution };
  /** The odds that one bit of a packet flips. See `NetworkSpec.checksums` for what follows. Default: 0. */
  readonly corrupt?: Ratio;
  /** Default: unlimited. */
  readonly bandwidth?: Bandwidth;
}

/**
 * What one direction of a link can carry. It sends one packet after the other. Packets that find it busy wait in a
 * queue and are dropped if the queue is full (tail drop); an idle link accepts a packet of any size. The size of a
 * packet is that of its message, roughly as JSON, plus 64 bytes of headers.
 */
export interface Bandwidth {
  readonly bytesPerSecond: number;
  /** The most bytes that may wait, including the rest of the packet that is being sent. */
  readonly queueBytes: number;
}

/** The network between all machines. The fields of `LinkSpec` apply to every link that has no exception below. */
export interface NetworkSpec extends LinkSpec {
  /** Exceptions for one direction between two machines. They take precedence over `between`. */
  readonly links: readonly (Partial<LinkSpec> & { readonly from: HostId; readonly to: HostId })[];
  /** Groups of machines, by name. A machine is in one region at most. */
  readonly regions?: Readonly<Record<string, readonly HostId[]>>;
  /** Exceptions for all links between two regions, in both directions, or within one region if it is named twice. */
  readonly between?: readonly RegionLink[];
  /**
   * Whether machines notice corrupt packets and drop them. Without checksums the program receives the message with one
   * value changed to another of the same type. Default: true.
   */
  readonly checksums?: boolean;
  /**
   * When a partition drops a packet. `delivery`: when it would arrive, so packets already in transit are lost, and
   * those sent shortly before the partition heals get through. `send`: when it is sent, so packets in transit still
   * arrive. Default: `delivery`.
   */
  readonly partitions?: 'delivery' | 'send';
  /**
   * How the messages of a `Host` travel. `datagram` (the default): each packet on its own. `stream`: over TCP, like the data of
   * sockets; `sockets/tcp.ts` describes it.
   *
   * A machine opens a connection when it first sends to another machine, which takes one round trip. Replies return on the
   * same connection; requests of the other machine use a connection of their own, as with the sockets of `protocols/node`.
   *
   * Messages arrive once and in order. One that is lost, corrupt or stopped by a partition is sent again, and later ones wait for it.
   * `duplicate` and `reorder` do not apply, and senders wait where a queue is full.
   *
   * When a connection ends, pending calls end with `TimedOut`, and the next message opens a new one. If that is refused, or gets no
   * answer within three seconds, its messages are dropped and its calls end with `Refused`.
   */
  readonly transport?: 'datagram' | 'stream';
  /** The odds that a packet finds its connection reset; only for TCP. Default: 0. */
  readonly reset?: Ratio;
}

interface RegionLink extends Partial<LinkSpec> {
  readonly regions: readonly [string, string];
}

export interface ClockSpec {
  /** The wall clock of each machine is off by a random amount of up to this, in either direction. */
  readonly skewUs: number;
  /** Both clocks of each machine run fast or slow by a random rate of up to this. Default: 0. */
  readonly driftPpm?: number;
  /** Half the width of `clock.interval()`. It is wider while the wall clock is further off. Default: 7 ms. */
  readonly uncertaintyUs?: number;
  /** Whether standing drift and that of a nemesis only affect the monotonic clocks. It follows from an assumed bound on skew. Default: false. */
  readonly isWallSteady?: boolean;
  /** Corrects the wall clocks. By default nothing does. */
  readonly service?: TimeServiceSpec;
}

/** An NTP daemon on every machine. */
export interface TimeServiceSpec {
  /** The time between two measurements. */
  readonly every: Distribution;
  /** Each measurement is wrong by a random amount of up to this, in either direction. */
  readonly errorUs: number;
  /** A clock that is off by more than this is stepped; by less, it is slewed. */
  readonly stepUs: number;
  /** The highest rate of a slew. */
  readonly slewPpm: number;
}

/** The odds at the `buggify` sites of programs. */
export interface BuggifySpec {
  /** The odds that a site is active in a run. */
  readonly active: Ratio;
  /** The odds that an active site fires each time it is reached. */
  readonly fires: Ratio;
}

export interface DiskSpec {
  readonly read: Distribution;
  readonly write: Distribution;
  readonly sync: Distribution;
  /** The most bytes in all files of a machine together. Default: unlimited. */
  readonly capacityBytes?: number;
  /**
   * What a power loss may leave of a rename before `syncNames`. `atomic`, the default, is what the contract of `Disk`
   * guarantees: the old name or the new one. `torn`: also both names, no target, or an empty target.
   */
  readonly renames?: 'atomic' | 'torn';
  /**
   * How an ordinary program starts again after one of its syncs has failed. `reboot`, the default, empties the page cache, so that the
   * program reads only what is durable. After a `restart`, it also reads the writes that the sync has dropped.
   */
  readonly afterFailedSync?: 'reboot' | 'restart' | undefined;
}

/**
 * What a kill does to the disk. With `keep` only the process dies. The others are power losses, before which changes that
 * are 30 to 35 s old count as synced:
 * - `lose-unsynced`: of the unsynced writes to each file a random prefix survives; unsynced names survive together or
 *   not at all
 * - `lose-all`: nothing unsynced survives
 * - `torn`: each unsynced change of a name, and each 4 KiB sector of each unsynced write, survives or is lost on its
 *   own
 * - `wipe`: the disk is replaced by an empty one
 */
export type Storage = 'keep' | 'lose-unsynced' | 'lose-all' | 'torn' | 'wipe';

/** The largest `factor` of a slow disk. */
export const diskFactorMax = 1_000;

/** What a faulty disk does. Odds apply to each operation. */
export type DiskFault =
  /** Every operation takes `factor` times as long, plus `delay`. */
  | { readonly shape: 'slow'; readonly delay: Distribution; readonly factor: number }
  /**
   * Operations fail with the `DiskError` `io`. A failed write writes nothing. After a failed sync readers still see the
   * writes that it should have made durable, but they are lost with the next power loss, even if a later sync succeeds.
   */
  | { readonly shape: 'io-error'; readonly odds: Ratio; readonly on: 'read' | 'write' | 'sync' | 'all' }
  /**
   * Each sync of an ordinary program fails if its file has changed. That lasts until the program ends. One that has met the error and still
   * runs at the end of the fault is started again then, since it may rightly refuse all further writes. See `DiskSpec.afterFailedSync`.
   */
  | { readonly shape: 'failed-sync' }
  /** No file can grow: such operations fail with the `DiskError` `full`. */
  | { readonly shape: 'full' }
  /**
   * A read returns one corrupt byte. `transient`: in that read only. `stored`: the byte on the disk is corrupt, too.
   */
  | { readonly shape: 'corrupt'; readonly odds: Ratio; readonly rot: 'transient' | 'stored' }
  /** A write changes another place, perhaps in another file. The right place keeps its old bytes. */
  | { readonly shape: 'misdirect'; readonly odds: Ratio }
  /** Syncs succeed but make nothing durable. */
  | { readonly shape: 'lie' };

/** The machines that a fault affects, chosen when it starts. */
export type Targets =
  /** One random server. */
  | 'one'
  /** The largest minority of the servers, at random; at least one. */
  | 'minority'
  /** The smallest majority of the servers, at random. */
  | 'majority'
  /** All servers. */
  | 'all'
  /** The servers that expose `role: 'leader'`, or else one that exposes `role: 'primary'`; one random server if none does. */
  | 'leader'
  /** The servers that expose `role: 'leader'` or `role: 'primary'`; none if none does. */
  | 'primaries'
  /** One server: each time the next one, in their order. */
  | 'ring'
  /** One random client. */
  | 'one-client'
  /** One random server of a role: one that it runs, such as `participant`, or one that it exposes, such as `follower`. */
  | (string & {})
  | readonly HostId[];

/** Something that breaks. A fault without a duration lasts until the recovery phase. */
export type Fault =
  /** Splits servers and clients into groups that cannot reach each other. A machine in no group reaches everyone. */
  | { readonly kind: 'partition'; readonly shape: 'groups'; readonly groups: readonly (readonly HostId[])[] }
  /** Drops packets from `from` to `to`, but none in the other direction. */
  | { readonly kind: 'partition'; readonly shape: 'one-way'; readonly from: Targets; readonly to: Targets }
  /** Cuts the targets off from all servers and from each other. Clients still reach isolated servers. */
  | { readonly kind: 'partition'; readonly shape: 'isolate'; readonly targets: Targets }
  /** Splits the servers at random into the smallest majority and the rest. Each client is on a random side. */
  | { readonly kind: 'partition'; readonly shape: 'halves' }
  /**
   * Arranges the servers in a random ring, in which each reaches its nearest neighbours only: a majority including
   * itself, and a different one for each server (Jepsen's `majorities-ring`). Clients reach everyone. Needs three
   * servers.
   */
  | { readonly kind: 'partition'; readonly shape: 'ring' }
  /**
   * Splits the servers into two random halves and one server that reaches both. Each client is on a random side. Needs
   * three servers.
   */
  | { readonly kind: 'partition'; readonly shape: 'bridge' }
  /** Cuts each direction of each link between servers with odds of one in three. */
  | { readonly kind: 'partition'; readonly shape: 'random' }
  /** Makes all links from and to the targets worse, in addition to what they do by themselves. */
  | {
      readonly kind: 'packet';
      readonly targets: Targets;
      readonly loss: Ratio;
      readonly duplicate: Ratio;
      readonly delay: Distribution;
      /** Default: none. */
      readonly reorder?: LinkSpec['reorder'];
      /** Default: 0. */
      readonly corrupt?: Ratio;
      /** The odds that a packet of a TCP connection finds it reset. Default: 0. */
      readonly reset?: Ratio;
      /**
       * Affects rare messages most: everything above happens to the first packet of each kind on a link, and less and less
       * often to later ones. Copies have a delay of their own. Default: false.
       */
      readonly rare?: boolean;
      /** Affects only this kind of message, named as in traces. Default: all kinds. */
      readonly message?: string;
      /**
       * Affects only the next packet that reaches a target, even if it is already under way: it is lost, or waits for `delay`. With
       * `duplicate` it arrives as usual, and a copy after `delay`. Any odds above 0 count as certain. TCP sends a lost packet again, and
       * drops a copy. Default: false.
       */
      readonly once?: boolean;
      /** With `once`: the packet, or its copy, waits until the fault ends instead of for `delay`. Default: false. */
      readonly held?: boolean;
      /** With `once`: the sender of that packet. Default: any machine. */
      readonly from?: HostId;
    }
  /**
   * Holds packets from and to the targets until the fault ends, then delivers them in their order or in a random one.
   */
  | { readonly kind: 'hold'; readonly targets: Targets; readonly release: 'in-order' | 'at-once' }
  /** Limits each direction of all links from and to the targets. */
  | ({ readonly kind: 'bandwidth'; readonly targets: Targets } & Bandwidth)
  /** Kills the targets and restarts them at the end. */
  | {
      readonly kind: 'kill';
      readonly targets: Targets;
      readonly storage: Storage;
      /**
       * How many more effects (messages sent, changes to files) each target has before it dies, so that it dies in the
       * middle of a turn. In the order of the targets. Default: 0 each.
       */
      readonly afterEffects?: readonly number[];
      /** A target that does not die at once even if it has no more effects, but when it attempts the next one. */
      readonly interrupts?: HostId;
      /** The machines that never get what the targets have sent them and is still on its way. Only a power failure loses that. */
      readonly unsentTo?: readonly HostId[];
      /** Restarts the targets this long after the kill. Default: when the fault ends. */
      readonly restartAfterUs?: number;
    }
  /** Makes the disks of the targets faulty. */
  | ({ readonly kind: 'disk'; readonly targets: Targets } & DiskFault)
  /**
   * Suspends the targets, as `SIGSTOP` or a long garbage collection would. Their clocks keep running, so everything that
   * waited is late when they resume.
   */
  | { readonly kind: 'pause'; readonly targets: Targets }
  /** Makes every event on the targets take this much processor time. Each target handles one event at a time. */
  | { readonly kind: 'slow'; readonly targets: Targets; readonly cost: Distribution }
  /** With these odds, a program on the targets cannot resolve the name of a machine. Only ordinary programs resolve names. */
  | { readonly kind: 'dns'; readonly targets: Targets; readonly odds: Ratio }
  /**
   * Restarts the targets one after another, `cycles` times: a rolling restart, or a crash loop if there is one target.
   * `stop` lets a program finish its `onStop` tasks, for as long as it is meant to be down, or for the grace period of an
   * ordinary process; `crash` is a power loss.
   */
  | {
      readonly kind: 'restart';
      readonly targets: Targets;
      readonly how: 'stop' | 'crash';
      /** How long each target is down. */
      readonly down: Distribution;
      /** The time from the boot of one target to the end of the next. */
      readonly gap: Distribution;
      readonly cycles: number;
    }
  /**
   * Makes the clocks of the targets wrong. `clock.interval()` widens so that it still contains the true time, unless
   * `bound` is `broken`.
   */
  | ({ readonly kind: 'clock'; readonly targets: Targets; readonly bound?: 'kept' | 'broken' } & (
      | /** The wall clock jumps. With `outlastsRecovery`, the system must recover while it is still wrong. */ {
          readonly offsetUs: number;
          readonly outlastsRecovery?: true;
        }
      /** Both clocks run fast or slow, or only the monotonic one does. */
      | { readonly driftPpm: number; readonly monotonicOnly?: true }
      /** The monotonic clock skips ahead for good, so pending timers and timeouts fire this much earlier. */
      | { readonly skipUs: number }
      /** The wall clock stops. When the fault ends it jumps to where it would have been. */
      | { readonly freeze: true }
    ))
  /**
   * Makes the targets Byzantine: what they send to the `deceived` machines contradicts what they send to all others. Fields of
   * their messages get values that the same field had in earlier ones, and an altered value is always altered in the same way, by
   * all targets. The programs on the targets do not know. Replies are altered like requests; nothing else is.
   */
  | {
      readonly kind: 'byzantine';
      readonly targets: Targets;
      /** Default: half of the other servers and half of the clients, at random. */
      readonly deceived?: readonly HostId[];
      /** The names of the fields that are altered. Default: a random half. */
      readonly fields?: readonly string[];
    }
  /**
   * Adds servers to the cluster or removes them. An operator requests one change at a time through the protocol's own
   * client library. Changes are permanent. `replace` adds a spare server before it removes the target. With `abandon`, the
   * operator does not wait for earlier changes, and gives up when the fault ends.
   */
  | {
      readonly kind: 'members';
      readonly change: 'add' | 'addLearner';
      readonly servers: 'one-spare' | readonly HostId[];
      readonly abandon?: true;
    }
  | {
      readonly kind: 'members';
      readonly change: 'remove' | 'replace';
      readonly targets: Targets;
      readonly abandon?: true;
    }
  /** Has the operator of a cluster of programs do a chore on each of the targets. Default for `name`: a random one. */
  | { readonly kind: 'chore'; readonly name?: string; readonly targets: Targets }
  /**
   * `cancel`: the targets, which are clients, give up on the calls that they wait for. `close`: they finish their operations and close,
   * and fresh ones with empty disks take their places.
   */
  | { readonly kind: 'client'; readonly action: ClientAction; readonly targets: Targets };

export type ClientAction = 'cancel' | 'close';

export type FaultKind = Fault['kind'];
export type FaultVariant = ClientAction | FaultOf<'disk'>['shape'];
export type FaultOf<K extends FaultKind> = Extract<Fault, { readonly kind: K }>;

/** Something that starts a fault, on any machine unless `host` is given. */
export type Trigger = { readonly host?: HostId } /**
 * A name that a program logs, or the type of a trace event. `deliver`, `timer`, `timeout` and `disk` start nothing:
 * they are too frequent.
 */ & (
  | { readonly event: string }
  /** The moment at which a machine begins to expose all of these values. */
  | { readonly state: Readonly<Record<string, string | number | boolean | null>> }
);

/** A fault in a script. */
export interface TimedFault {
  /** When the fault starts. With `every`: when it first starts. With `when`: the earliest time. Without all three, the seed decides. */
  readonly atUs?: number;
  /** Starts the fault again and again, with this time between two starts. */
  readonly every?: Distribution;
  /** Starts the fault each time this happens. */
  readonly when?: Trigger;
  /** How long after the trigger the fault starts. Default: 0. */
  readonly afterUs?: number;
  /** The most times that the fault starts. Default: once with `when`, unlimited with `every`. */
  readonly times?: number;
  /** How long the fault lasts. Default: until the recovery phase. */
  readonly forUs?: number;
  /** Labels the random choices of the fault. Default: `fault` and its number in the script. */
  readonly label?: string;
  /** What the fault may do to synced data. Default: `any`. */
  readonly damage?: DamageBudget;
  readonly fault: Fault;
}

/** A kind of fault that a nemesis may choose. */
export interface NemesisKind {
  readonly kind: FaultKind;
  /** How often this kind is chosen, relative to the other kinds. */
  readonly weight: number;
  /** Restricts the kind to these variants, such as the shapes of a partition. `FaultInjector.variants` lists them. */
  readonly variants?: readonly string[];
  /**
   * For clocks: the largest jump and the largest drift, in either direction. With a bound the nemesis never disturbs a
   * clock in two ways at once, because they would add up.
   */
  readonly offsetUsMax?: number;
  readonly driftPpmMax?: number;
}

/** Starts random faults during the safety phase. The name is Jepsen's. */
export interface NemesisSpec {
  readonly faults: readonly NemesisKind[];
  /** The time between the starts of two faults. */
  readonly every: Distribution;
  /** How long a fault lasts. */
  readonly lasts: Distribution;
  readonly targets: readonly Targets[];
  /** `minority`: a majority of the servers is always up, running and not isolated. `none`: no such limit. */
  readonly down: 'minority' | 'none';
  /** Whether `minority` also holds after the recovery phase, which rules out a restart of all servers. Default: false. */
  readonly keepsMajority?: boolean;
  /** What a strategy may do to clients although they are not among the targets. Only a seed sets this. */
  readonly clients?: 'may crash' | 'stay up';
  /** No fault lasts longer than this, whatever `lasts` a seed draws. */
  readonly outageUsMax?: number;
  /** What faults may do to synced data. Default: `recoverable`. */
  readonly damage?: DamageBudget;
  /**
   * What kills do to disks: one of these, at random. The mildest comes first. Default: `keep` once and `lose-unsynced`
   * three times.
   */
  readonly storage?: readonly Storage[];
  /** Whether syncs may fail with `failed-sync`. Set if the file allows crashes, and lists `disk` or no kinds at all. */
  readonly failsSyncs?: true;
  /** Whether seeds may draw an incident, and whether it may make the safety phase longer. */
  readonly incidents?: 'any length' | 'within the duration';
  /** The incident that the seed has drawn. */
  readonly incident?: Incident;
  /** Present if the seed lets its faults wait until the system works. */
  readonly warmUp?: WarmUpSpec;
}

/** The time before the first success, in which no random fault begins. */
export interface WarmUpSpec {
  /** When the system began to work in a run without faults. */
  readonly expectedUs: number;
  /** The kinds of operations that succeeded well before that, such as reads of a status. They do not end the warm-up. */
  readonly trivialKinds: readonly string[];
  /** The earliest and the latest end, whatever succeeds. */
  readonly usMin: number;
  readonly usMax: number;
}

/** Lasting trouble for one machine. */
export interface Incident {
  readonly atUs: number;
  /** Their times count from `atUs`. */
  readonly faults: readonly { readonly afterUs: number; readonly forUs: number; readonly fault: Fault }[];
  /** Whether the nemesis starts its random faults, too. Default: no. */
  readonly hasRandomFaults?: boolean;
}

/**
 * What faults may do to synced data. `recoverable`: damage only what a careful program can detect, and only on a
 * minority of the servers; see `DamageAccount`.
 */
export type DamageBudget = 'none' | 'recoverable' | 'any';

/** The servers that are healed for the recovery phase: a random majority, all, or these. */
export type Core = 'majority' | 'all' | readonly HostId[];
