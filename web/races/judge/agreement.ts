/**
 * Says whether the replicas of a program give the same answers after a write. The evidence for what may differ comes from *controls*:
 * the same experiment without the write. It performs no runs.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { replicaOf } from '../experiment.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, isTurnedAway, statusOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import {
  type FieldPath,
  fieldsIn,
  leavesOf,
  type Mismatch,
  mismatches,
  scalarsIn,
  wordsOf,
} from './noise.ts';
import { answerIn, changedPart, type Declarations, namedValuesIn, parsed } from './result.ts';

/** Two replicas have given different answers to one read. */
export interface Disagreement {
  readonly calls: readonly [Call, Call];
  /** How the bodies differ: `serial` holds the first replica's value, and `observed` the second's. Absent if the statuses differ. */
  readonly mismatch?: Mismatch | undefined;
}

/** Reference runs that show which differences between replicas are harmless. With fewer runs, more differences remain unexplained. */
export interface AgreementEvidence {
  /** The controls of other experiments. */
  readonly known?: Iterable<Observed>;
  /** Runs of this experiment without its write. Those after the first use different times and random numbers. */
  readonly controls: readonly Observed[];
  /**
   * The whole experiment, with all of its probes sent to one replica. It shows what reading itself changes, as when it marks a message as
   * read.
   */
  readonly onOneReplica?: Observed | undefined;
}

const isAnswered = (call: Call): boolean => !isTurnedAway(call) && call.operation.answer?.label !== undefined;

/** Groups the answered reads that are identical apart from the replica they went to. Each group is in the order of sending. */
const readsAmong = (calls: readonly Call[]): Call[][] => [
  ...Map.groupBy(
    calls.filter((call) => call.isRead && replicaOf(call.operation) !== undefined && isAnswered(call)),
    ({ operation: { client, title } }) => `${client} ${title}`,
  ).values(),
];

const byReplica = (calls: readonly Call[]): Call[][] => [
  ...Map.groupBy(calls, ({ operation }) => replicaOf(operation)).values(),
];

function differences(left: Call, right: Call, declarations: Declarations): Disagreement[] {
  const calls = [left, right] as const;
  if (statusOf(left) !== statusOf(right)) return [{ calls }];
  const [first, second] = calls.map((call) => answerIn(call, declarations));
  return mismatches(first, second).map((mismatch) => ({ calls, mismatch }));
}

const pathOf = ({ calls: [{ operation }], mismatch }: Disagreement): string[] => [
  operation.f,
  ...(mismatch?.field ?? ['(status)']),
];
const keyOf = (disagreement: Disagreement): string => JSON.stringify(pathOf(disagreement));

/**
 * A number that differs between replicas even without the write, such as the time until a deadline, counts as stale if the gap grows by
 * more than this factor.
 */
const farFactor = 1_000;

/** NaN unless both sides are numbers. */
const distanceOf = ({ mismatch: { serial, observed } = {} as Mismatch }: Disagreement): number =>
  typeof serial === 'number' && typeof observed === 'number' ? Math.abs(serial - observed) : Number.NaN;

/** The words that appear in only one of the two answers. A non-string value, such as a number, counts as one word. */
function differingWords({ mismatch }: Disagreement): string[] {
  const [left, right] = [mismatch?.serial, mismatch?.observed].map(
    (side) => wordsOf(side) ?? scalarsIn(side),
  ) as [string[], string[]];
  return [...left, ...right].filter((word) => !(left.includes(word) && right.includes(word)));
}

/**
 * Counts the words in a text field that one replica always returns more often than another ever does. Words that change on every read, such
 * as a nonce, do not count.
 */
function countExclusiveWords(calls: readonly Call[], field: FieldPath, declarations: Declarations): number {
  const countsIn = (call: Call) =>
    Map.groupBy(
      leavesOf(answerIn(call, declarations)).flatMap(
        (leaf) => (`${leaf.field}` === `${field}` && wordsOf(leaf.value)) || [],
      ),
      (word) => word,
    );
  const replicas = byReplica(calls).map((answers) => answers.map(countsIn));
  const countsOf = (word: string, answers: (typeof replicas)[number]) =>
    answers.map((counts) => counts.get(word)?.length ?? 0);
  return replicas
    .flatMap((answers) =>
      [...answers[0]!.keys()].map(
        (word) =>
          Math.min(...countsOf(word, answers)) -
          Math.min(...replicas.map((other) => Math.max(...countsOf(word, other)))),
      ),
    )
    .reduce((sum, count) => sum + Math.max(0, count), 0);
}

/** The words that the writes of an experiment have sent or stored. */
function writtenWords(seen: Observed): Set<string> {
  const writes = callsOf(seen).filter(({ isRead }) => !isRead);
  const keys = writtenBy(writes.flatMap(({ readWriteSet }) => readWriteSet));
  const stored = seen.changes
    .filter(({ store, place }) => store !== 'redis' || keys.includes(place))
    .map(({ before, after }) => changedPart(parsed(before, false), parsed(after, false)));
  return new Set(scalarsIn([stored, writes.map(({ sent }) => sent)]).flatMap((text) => wordsOf(text)!));
}

/**
 * Compares each replica's first answer with that of the first replica.
 *
 * A field may differ if it also differs without the write, like a replica's name or a cache entry's age, or if reading changes it.
 * Otherwise, values that the write sent or stored must match on all replicas. Other values must match too, unless they change between reads
 * or only exist after the write.
 * @returns the unexplained disagreements, and the differences that were tolerated
 */
export function judgeAgreement(
  seen: Observed,
  { known = [], controls, onOneReplica }: AgreementEvidence,
  declarations: Declarations,
): { unexplained: Disagreement[]; omissions: Omission[] } {
  const among = ([first, ...others]: readonly Call[]) =>
    others.flatMap((other) => differences(first!, other, declarations));
  const reads = readsAmong(seen.probes);
  const usualReads = [...new Set([...known, ...controls])].flatMap(({ earlier, probes }) =>
    readsAmong([...earlier, ...probes]),
  );
  const usual = Map.groupBy(usualReads.flatMap(among), keyOf);
  const drifting = [
    ...(controls[0]?.probes ?? []).flatMap((_, at) => among(controls.map(({ probes }) => probes[at]!))),
    ...reads.flatMap(byReplica).flatMap(among),
  ].map(keyOf);
  const written = writtenWords(seen);
  const sent = namedValuesIn(callsOf(seen).map(({ body }) => body)).map(({ key }) => key);

  /** For a field that also differs without the write: whether it now differs in the data, too. */
  const showsData = (disagreement: Disagreement): boolean => {
    const { calls, mismatch } = disagreement;
    if (mismatch === undefined) return isMissingOnOne(calls);
    const { field, serial, observed } = mismatch;
    const name = field.findLast((step) => step !== '*') ?? '';
    if (distanceOf(disagreement) > farFactor * Math.max(...usual.get(keyOf(disagreement))!.map(distanceOf)))
      return true;
    if ((wordsOf(serial)?.length ?? 0) < 2)
      return namedValuesIn([{ [name]: serial }, { [name]: observed }]).some(({ key }) => sent.includes(key));
    // Compare longer texts word by word, since a page may contain both the replica's name and the data.
    const usualWords = usual.get(keyOf(disagreement))!.flatMap(differingWords);
    const countIn = (answers: readonly Call[]) =>
      answers[0]!.operation.f === calls[0].operation.f
        ? countExclusiveWords(answers, field, declarations)
        : 0;
    return (
      differingWords(disagreement).some((word) => written.has(word) && !usualWords.includes(word)) ||
      countIn(reads.find((answers) => answers.includes(calls[0]))!) > Math.max(...usualReads.map(countIn))
    );
  };

  const reasonFor = (disagreement: Disagreement): Omission['reason'] | undefined => {
    const { calls, mismatch } = disagreement;
    const key = keyOf(disagreement);
    const places = calls.map((call) => seen.probes.indexOf(call));
    const isDueToOrder =
      onOneReplica !== undefined &&
      among(places.map((at) => onOneReplica.probes[at]!)).some((other) => keyOf(other) === key);
    if (usual.has(key) && !showsData(disagreement)) return 'replica';
    // Only blame the order of reads if the field matches in the controls. A text with a nonce differs whatever the order.
    if (isDueToOrder && !usual.has(key)) return 'varying';
    const before = controls[0]?.probes[places[0]!];
    if (before === undefined || usual.has(key)) return undefined;
    // If the read needs something that the write creates, the control could not send it. Different statuses are then tolerated, unless one
    // replica found the resource and another did not.
    if (mismatch === undefined) return before.isUnsent && !isMissingOnOne(calls) ? 'replica' : undefined;
    if (differingWords(disagreement).some((word) => written.has(word))) return undefined;
    if (drifting.includes(key)) return 'varying';
    const wasThere =
      hasSucceeded(before) === hasSucceeded(calls[0]) &&
      fieldsIn(answerIn(before, declarations)).some((field) => `${field}` === `${mismatch.field}`);
    return wasThere || mismatch.serial === undefined || mismatch.observed === undefined
      ? undefined
      : 'replica';
  };
  const judged = reads
    .flatMap((calls) => among(byReplica(calls).map(([first]) => first!)))
    .map((disagreement) => ({ disagreement, reason: reasonFor(disagreement) }));
  const reordered = reads.flatMap((calls) => {
    const [first, ...others] = byReplica(calls).map(([call]) => call!);
    const strict = { ...declarations, consistency: 'strict' } as const;
    return others.flatMap((other) =>
      differences(first!, other, strict).slice(differences(first!, other, declarations).length),
    );
  });
  const unanswered = seen.probes.filter(
    (call) => replicaOf(call.operation) !== undefined && !isAnswered(call),
  );
  return {
    unexplained: judged.flatMap(({ disagreement, reason }) => (reason === undefined ? disagreement : [])),
    omissions: [
      ...judged.flatMap(({ disagreement, reason }) =>
        reason === undefined ? [] : { reason, path: pathOf(disagreement) },
      ),
      ...reordered.map(({ calls }): Omission => ({ reason: 'order', path: [calls[0].operation.f] })),
      ...unanswered.map(({ operation }): Omission => ({ reason: 'throttled', path: [operation.f] })),
    ],
  };
}

const isMissingOnOne = (calls: readonly Call[]): boolean =>
  calls.some(hasSucceeded) && calls.some(({ operation }) => answerOf(operation) === 'missing');

/** Puts the replica that is out of date last: the one that answers as it would without the write. */
export function withStaleLast(
  disagreement: Disagreement,
  seen: Observed,
  control: Observed,
  declarations: Declarations,
): Disagreement {
  const { calls, mismatch } = disagreement;
  const isUnchanged = (call: Call) =>
    differences(call, control.probes[seen.probes.indexOf(call)]!, declarations).every(
      (change) => change.mismatch !== undefined && keyOf(change) !== keyOf(disagreement),
    );
  if (!isUnchanged(calls[0]) || isUnchanged(calls[1])) return disagreement;
  return {
    calls: [calls[1], calls[0]],
    mismatch: mismatch && { ...mismatch, serial: mismatch.observed, observed: mismatch.serial },
  };
}
