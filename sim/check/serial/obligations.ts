/** What a serial run must have in common with each operation of a concurrent one. */
import { isThrottled } from '../answers.ts';
import {
  type Call,
  type ConcurrentRun,
  endOf,
  finishesLater,
  followsFault,
  isUnknown,
  overlaps,
  wasTurnedDown,
} from './calls.ts';
import { changedBy, intersect, momentUsOf, readBy } from './conflicts.ts';
import type { Omission } from './omissions.ts';
import type { Interval } from './orders.ts';

export interface Demand {
  readonly source: Call;
  /** What a serial run must answer if it contains the operation: the same, any success, or anything. */
  readonly demands: 'answer' | 'success' | 'nothing';
  /** Why its answer is not compared, if less than that is demanded or an order leaves it out. */
  readonly waiver?: Omission['reason'];
}

/** An operation that may have taken effect. */
export interface Obligation extends Interval, Demand {
  /** A read without a demand, which matters only if it changes something after all. */
  readonly isIdle: boolean;
}

type Terms = Pick<Obligation, 'demands'> & Partial<Obligation>;

const hasChanged = ({ footprint }: Call): boolean => changedBy(footprint).length > 0;

/** Whether the log has nothing on an operation, which may then have read or changed anything. */
export const isOpaque = ({ footprint = [] }: Call): boolean => footprint.length === 0;

/** Whether one operation may have read what another has changed. */
export const mayDependOn = (reader: Call, writer: Call): boolean =>
  isOpaque(writer)
    ? !writer.isRead
    : isOpaque(reader) || intersect(readBy(reader.footprint), changedBy(writer.footprint));

const maySee = (reader: Call, writer: Call): boolean =>
  (writer.operation.callUs ?? 0) <= (reader.operation.returnUs ?? Number.POSITIVE_INFINITY) &&
  mayDependOn(reader, writer);

export class Obligations {
  readonly ofCalls: readonly Obligation[];
  readonly ofFinalReads: readonly Demand[];
  readonly #run: ConcurrentRun;
  readonly #calls: readonly Call[];
  readonly #writes: readonly Call[];
  /** The writes that may have been done in part, or that build on such a write. No serial run can repeat them. */
  readonly #partial: readonly Call[];
  /** The names of the operations that were seen to write, or that may do so in memory because they make hardly any queries. */
  readonly #writing: ReadonlySet<string>;
  /** What writes have changed before they answered. */
  readonly #changedAtOnce: readonly string[];
  /** What has changed later, after an answer or in the background. */
  readonly #changedLater: readonly string[];

  constructor(run: ConcurrentRun) {
    this.#run = run;
    this.#calls = run.calls.filter(({ operation }) => operation.type !== 'fail' && !isThrottled(operation));
    this.#writes = this.#calls.filter(({ isRead }) => !isRead);
    const areOpaque = this.#writes.every(isOpaque);
    const changing = this.#writes.filter((write) => areOpaque || hasChanged(write));
    const partial = new Set(
      changing.filter(
        (write) => write.mayBePartial && (write.wasRepeated || isUnknown(write)) && this.#isProvoked(write),
      ),
    );
    for (const write of partial) for (const other of changing) if (maySee(other, write)) partial.add(other);
    this.#partial = [...partial];
    this.#writing = new Set(
      this.#writes
        .filter(
          ({ footprint = [] }) => footprint.length < 2 || footprint.some(({ writes }) => writes.length > 0),
        )
        .map(({ operation }) => operation.f),
    );
    const late = this.#calls.flatMap(
      ({ footprint = [], operation, answeredUs = operation.returnUs, isRead }) =>
        footprint.filter(({ committedUs = 0 }) => isRead || committedUs > (answeredUs ?? 0)),
    );
    this.#changedAtOnce = changedBy(this.#writes.flatMap(({ footprint = [] }) => footprint));
    this.#changedLater = changedBy([...late, ...(run.background ?? [])]);
    this.ofCalls = this.#calls.map((call) => this.#obligationOf(call));
    this.ofFinalReads = run.finalReads.map((source) =>
      this.#seesPartialWrite(source)
        ? { source, demands: 'nothing', waiver: 'partial' }
        : { source, demands: 'answer' },
    );
  }

  #obligationOf(source: Call): Obligation {
    const { operation, footprint = [], answeredUs } = source;
    const { callUs = operation.call } = operation;
    const returnUs = operation.returnUs ?? operation.return ?? callUs;
    const others = this.#calls.filter((other) => overlaps(source, other));
    // If the system breaks down although nothing is wrong around it, serial runs must do the same.
    const terms: Terms =
      operation.answer?.kind === 'error' && !this.#isProvoked(source)
        ? { demands: 'answer', end: operation.return! }
        : source.isRead
          ? this.#ofRead(source, others)
          : this.#ofWrite(source, others);
    const end = terms.end ?? endOf(source);
    const likelyUs =
      momentUsOf(
        footprint,
        others.flatMap((other) => other.footprint ?? []),
      ) ??
      answeredUs ??
      (isUnknown(source) ? callUs : returnUs);
    const moment = Number.isFinite(end) ? Math.min(likelyUs, returnUs) : likelyUs;
    return { source, call: operation.call, end, moment, isOptional: false, isIdle: false, ...terms };
  }

  #ofRead(read: Call, others: readonly Call[]): Terms {
    const { operation, isUsed = false } = read;
    const { consistency, faults } = this.#run;
    const mayBeError = isUnknown(read) || (wasTurnedDown(operation) && followsFault(operation, faults));
    const isContended = consistency !== 'strict' && others.some(({ isRead }) => !isRead);
    const waiver = mayBeError
      ? 'refusal'
      : (this.#whyOutdated(read) ?? (isContended ? 'overlap' : undefined));
    if (waiver === undefined) return { demands: 'answer' };
    // A read that changes something, such as a link that signs its user in, needs a place in the order at which it can succeed.
    if (waiver === 'overlap' && hasChanged(read) && !wasTurnedDown(operation))
      return { demands: 'success', waiver };
    return { demands: 'nothing', waiver, isOptional: !isUsed, isIdle: !isUsed && !hasChanged(read) };
  }

  #ofWrite(write: Call, others: readonly Call[]): Terms {
    const { operation, wasRepeated = false, footprint = [], uses = [] } = write;
    const { faults } = this.#run;
    const hasDoneNothing = !isOpaque(write) && !hasChanged(write) && !write.isUsed;
    if (isUnknown(write)) {
      const hasDoneMore = (other: Call) =>
        other.operation.f === operation.f && changedBy(other.footprint).length > changedBy(footprint).length;
      const hasFailedLast = footprint.findLast(({ writes }) => writes.length > 0)?.committedUs === undefined;
      const isUnfinished = write.mayBePartial && (hasFailedLast || this.#writes.some(hasDoneMore));
      const hasNotArrived = isOpaque(write) && !this.#writes.every(isOpaque);
      const isUnlikely = hasDoneNothing || hasNotArrived || isUnfinished;
      return { demands: 'nothing', waiver: 'retry', isOptional: true, isUnlikely };
    }
    const isTurnedDown = wasTurnedDown(operation);
    if (this.#seesPartialWrite(write))
      return { demands: 'nothing', waiver: 'partial', isOptional: isTurnedDown, isUnlikely: isTurnedDown };
    // Whatever it is called, an operation that only ever makes several queries may see a part of a write, as any such read does.
    if (!isTurnedDown && !this.#writing.has(operation.f)) {
      if (this.#meetsBackground(write)) return { demands: 'nothing', waiver: 'background' };
      if (this.#run.consistency !== 'strict' && others.some(hasChanged))
        return { demands: 'success', waiver: 'overlap' };
    }
    if (!isTurnedDown) return { demands: wasRepeated ? 'success' : 'answer', waiver: 'retry' };
    const { callUs = 0, returnUs } = operation;
    const isDisturbed = faults.some(({ fromUs, toUs }) => fromUs <= returnUs! && callUs <= toUs);
    const isContended =
      others.some((other) => !other.isRead || hasChanged(other)) ||
      this.#calls.some((call) => call.isRead && uses.includes(call.id!) && this.#whyOutdated(call));
    return {
      demands: isDisturbed ? 'nothing' : 'answer',
      waiver: 'refusal',
      isOptional: isContended || followsFault(operation, faults),
      isUnlikely: (isContended || isDisturbed) && hasDoneNothing,
    };
  }

  /** Whether something outside the system may have made an operation fail. */
  #isProvoked({ operation }: Call): boolean {
    return this.#run.isUnreliable === true || followsFault(operation, this.#run.faults);
  }

  /** Why a read may differ from what the writes before it have left; undefined if it may not. */
  #whyOutdated(read: Call): Omission['reason'] | undefined {
    const { operation, staleUs, footprint } = read;
    const { callUs = 0 } = operation;
    if (this.#seesPartialWrite(read)) return 'partial';
    const writesWithin = (us: number) =>
      this.#writes.filter(
        (write) =>
          write.operation.call <= endOf(read) &&
          (endOf(write) >= operation.call ||
            Math.max(write.operation.returnUs!, write.answeredUs ?? 0) + us >= callUs),
      );
    if (staleUs !== undefined && writesWithin(staleUs).length > 0) return 'stale';
    const names = readBy(footprint);
    if (this.#meetsBackground(read)) return 'background';
    const isUpToDate =
      names.length > 0 &&
      names.every((name) => this.#changedAtOnce.includes(name)) &&
      !intersect(names, this.#changedLater);
    const mayLag =
      !isUpToDate && writesWithin(this.#lateUsOf(read)).some((write) => finishesLater(write, this.#run));
    return mayLag ? 'background' : undefined;
  }

  /** Whether a task in the background changes what an operation reads, at about its time. */
  #meetsBackground(call: Call): boolean {
    const [names, lateUs, { callUs = 0 }] = [readBy(call.footprint), this.#lateUsOf(call), call.operation];
    return (this.#run.background ?? []).some(
      ({ atUs, writes }) => Math.abs(atUs - callUs) <= lateUs && intersect(names, writes),
    );
  }

  /** How late work in the background may be. A fault can hold it up for any time. */
  #lateUsOf({ operation }: Call): number {
    const { settleUs, faults } = this.#run;
    return settleUs === undefined || followsFault(operation, faults) ? Number.POSITIVE_INFINITY : settleUs;
  }

  #seesPartialWrite(call: Call): boolean {
    return this.#partial.some((write) => maySee(call, write));
  }
}
