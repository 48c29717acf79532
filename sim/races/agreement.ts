/**
 * Says whether the replicas of a program give the same answers after a write. The evidence for what may differ comes from *controls*:
 * the same experiment without the write. It performs no runs.
 */
import { groupBy } from '../check/collections.ts';
import { answerOf } from '../check/index.ts';
import type { Omission } from '../run/outcome.ts';
import { writtenBy } from '../world/programs/footprints.ts';
import {
  type Call,
  callsOf,
  hasSucceeded,
  isUnserved,
  type Observed,
  replicaOf,
  statusOf,
} from './experiment.ts';
import { fieldsIn, type Mismatch, mismatches, scalarsIn, wordsOf } from './noise.ts';
import { answerIn, changedPart, type Declarations, parsed } from './result.ts';

/** Two replicas have given different answers to one read. */
export interface Disagreement {
  readonly calls: readonly [Call, Call];
  /** `serial` is what the first has returned, and `observed` the second. Absent if their statuses differ. */
  readonly mismatch?: Mismatch | undefined;
}

/** The calls that are equal apart from their replicas, in the order in which they were sent. */
const readsAmong = (calls: readonly Call[]): Call[][] => [
  ...groupBy(
    calls.filter((call) => call.isRead && replicaOf(call.operation) !== undefined && !isUnserved(call)),
    ({ operation: { client, title } }) => `${client} ${title}`,
  ).values(),
];

function differences(left: Call, right: Call, declarations: Declarations): Disagreement[] {
  const calls = [left, right] as const;
  if (statusOf(left) !== statusOf(right)) return [{ calls }];
  const [first, second] = calls.map((call) => answerIn(call, declarations));
  return mismatches(first, second).map((mismatch) => ({ calls, mismatch }));
}

/** Everything in which the first answer of a replica differs from that of the first replica. */
export const disagreementsIn = ({ probes }: Observed, declarations: Declarations): Disagreement[] =>
  readsAmong(probes).flatMap((calls) => {
    const [first, ...others] = [...groupBy(calls, ({ operation }) => replicaOf(operation)).values()];
    return others.flatMap(([other]) => differences(first![0]!, other!, declarations));
  });

const pathOf = ({ calls: [{ operation }], mismatch }: Disagreement): string[] => [
  operation.f,
  ...(mismatch?.field ?? ['(status)']),
];
const keyOf = (disagreement: Disagreement): string => JSON.stringify(pathOf(disagreement));

/** The words that only one side has. A value that is no text is a single word. */
function differingWords({ mismatch }: Disagreement): string[] {
  const [left, right] = [mismatch?.serial, mismatch?.observed].map(
    (side) => wordsOf(side) ?? scalarsIn(side),
  ) as [string[], string[]];
  return [...left, ...right].filter((word) => !(left.includes(word) && right.includes(word)));
}

const isLongText = ({ mismatch }: Disagreement): boolean => (wordsOf(mismatch?.serial)?.length ?? 0) > 1;

/** The words that the writes of an experiment have sent or stored. */
function writtenWords(seen: Observed): Set<string> {
  const writes = callsOf(seen).filter(({ isRead }) => !isRead);
  const keys = writtenBy(writes.flatMap(({ footprint }) => footprint));
  const stored = seen.changes
    .filter(({ store, place }) => store !== 'redis' || keys.includes(place))
    .map(({ before, after }) => changedPart(parsed(before, false), parsed(after, false)));
  return new Set(scalarsIn([stored, writes.map(({ sent }) => sent)]).flatMap((text) => wordsOf(text)!));
}

/**
 * A field may differ between replicas if it also does without the write, as the name of a replica or the age of an entry does. Otherwise,
 * a value that the write has sent or stored must be the same everywhere. So must any other, unless it changes from one read to the
 * next, or is only there after the write.
 * @param controls the experiment without its round. Later ones have run at other times, and with other random numbers
 * @returns the disagreements that nothing explains, and the fields that were let pass
 */
export function judgeAgreement(
  seen: Observed,
  controls: readonly Observed[],
  declarations: Declarations,
): { unexplained: Disagreement[]; omissions: Omission[] } {
  const among = ([first, ...others]: readonly Call[]) =>
    others.flatMap((other) => differences(first!, other, declarations));
  const usual = groupBy(
    controls.flatMap(({ earlier, probes }) => readsAmong([...earlier, ...probes]).flatMap(among)),
    keyOf,
  );
  const drifting = [
    ...controls[0]!.probes.flatMap((_, at) => among(controls.map(({ probes }) => probes[at]!))),
    ...readsAmong(seen.probes).flatMap((calls) =>
      [...groupBy(calls, ({ operation }) => replicaOf(operation)).values()].flatMap(among),
    ),
  ].map(keyOf);
  const written = writtenWords(seen);

  const reasonFor = (disagreement: Disagreement): Omission['reason'] | undefined => {
    const { calls, mismatch } = disagreement;
    const before = controls[0]!.probes[seen.probes.indexOf(calls[0])]!;
    const known = usual.get(keyOf(disagreement));
    const data = differingWords(disagreement).filter((word) => written.has(word));
    if (known !== undefined) {
      // A page may name its replica next to the data.
      const usualWords = known.flatMap(differingWords);
      const showsData = isLongText(disagreement) && data.some((word) => !usualWords.includes(word));
      return showsData ? undefined : 'replica';
    }
    // Without the write, a read of what it creates cannot be sent.
    if (mismatch === undefined)
      return before.isUnsent && !calls.some(({ operation }) => answerOf(operation) === 'missing')
        ? 'replica'
        : undefined;
    if (data.length > 0) return undefined;
    if (drifting.includes(keyOf(disagreement))) return 'varying';
    const wasThere =
      hasSucceeded(before) === hasSucceeded(calls[0]) &&
      fieldsIn(answerIn(before, declarations)).some((field) => `${field}` === `${mismatch.field}`);
    return wasThere || mismatch.serial === undefined || mismatch.observed === undefined
      ? undefined
      : 'replica';
  };
  const all = disagreementsIn(seen, declarations);
  return {
    unexplained: all.filter((disagreement) => reasonFor(disagreement) === undefined),
    omissions: all.flatMap((disagreement) => {
      const reason = reasonFor(disagreement);
      return reason === undefined ? [] : { reason, path: pathOf(disagreement) };
    }),
  };
}

/**
 * Puts the replica that is out of date last. That is the one which answers as it would without the write, or else the one that has not
 * received the write.
 */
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
