/** Chooses the steps with which a report explains an end state, and marks those that are to blame. None of this affects a verdict. */

import { intersect } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { type EndStateEvidence, hiddenValue } from '../../end-states.ts';
import { scalarsIn } from '../judge/noise.ts';
import { parsed } from '../judge/result.ts';
import { accessedPlaceOf, effectKeyOf, type Field, fieldOf, without } from './effects.ts';
import { loopStepIn, type WorkEnding } from './findings.ts';
import type { WorkStep } from './steps.ts';
import { changedIn, generalPlace, isActivity, nameKeyOf } from './steps.ts';
import type { WorkSoFar } from './work.ts';

type Ending = Pick<WorkEnding, 'verdict' | 'telling' | 'recurring' | 'state' | 'usual'>;
type ShownStep = EndStateEvidence['steps'][number];

/** What is known about the same work without a fault. */
interface UsualWork {
  readonly usual: Pick<WorkSoFar, 'steps'>;
  readonly lens: { isBookkeeping(step: WorkStep): boolean };
  isWork(step: WorkStep): boolean;
}

/** The application's statements and calls, without those of libraries: before the first fault, after it, and in a run without one. */
type ApplicationSteps = Readonly<Record<'before' | 'after' | 'usual', readonly WorkStep[]>>;

/** The step at which work was lost, and the other steps that it takes to see why. */
interface Loss {
  readonly step: WorkStep;
  readonly role: ShownStep['role'];
  readonly related: readonly WorkStep[];
}

/** Of the steps with one signature, a report shows this many, and as many again that are to blame. */
const alikeMax = 3;

const readIn = ({ access }: WorkStep): string[] =>
  access!.reads.map((place) => generalPlace(place, access!.store));
const changesAny = (step: WorkStep, places: readonly string[]): boolean =>
  intersect(changedIn(step.access!), places);

export function timelineOf(
  ending: Ending,
  { calls, steps, injections }: Pick<WorkSoFar, 'calls' | 'steps' | 'injections'>,
  { usual, lens, isWork }: UsualWork,
): ShownStep[] {
  const { verdict, telling, recurring } = ending;
  const ofApplication = (some: readonly WorkStep[]) =>
    some.filter((step) => step.access && isWork(step) && !lens.isBookkeeping(step));
  const [first] = injections;
  const application = {
    before: ofApplication(steps.slice(0, first?.steps ?? 0)),
    after: ofApplication(steps.slice(first?.steps ?? 0)),
    usual: ofApplication(usual.steps),
  };
  const places = telling.flatMap(({ source }) => (source ? generalPlace(source.place, source.store) : []));
  const rereads = rereadsIn(application);
  // With two requests, the steps of the second would look like a retry of the first.
  const loss =
    verdict === 'lost' && calls.length === 1
      ? (lateWriteIn(application, places, ending) ?? skippedRetryIn(application, rereads))
      : undefined;

  const isHit = (step: WorkStep) => injections.some(({ atUs }) => atUs === step.atUs);
  const isAfterFault = (step: WorkStep) => step.atUs > (first?.atUs ?? 0);
  const isTelling = (step: WorkStep) => {
    if (loss !== undefined) return step === loss.step || loss.related.includes(step);
    if (!isWork(step)) return false;
    if (!lens.isBookkeeping(step)) return isActivity(step) || rereads.includes(step);
    // What a queue does to deliver a job is only of interest where the job may have got stuck.
    const isNearFault = isAfterFault(step) || step.caller === first?.fault.caller;
    return (verdict === 'lost' || verdict === 'endless') && isNearFault;
  };
  const usualByName = Map.groupBy(application.usual.filter(isActivity), nameKeyOf);
  const roleOf = (step: WorkStep, at: number): ShownStep['role'] => {
    if (step === loss?.step) return loss.role;
    if (at > 0 && step.signature === loopStepIn(recurring)?.signature) return 'retried';
    const isSurplus = at >= (usualByName.get(nameKeyOf(step))?.length ?? 1);
    if (verdict === 'repeated' && isSurplus && isAfterFault(step) && changesAny(step, places))
      return 'repeated';
    return isHit(step) ? 'hit' : undefined;
  };
  const shown = steps.filter((step) => step.access && (isHit(step) || isTelling(step)));
  const marked = [...Map.groupBy(shown, nameKeyOf).values()].flatMap((alike) =>
    alike.map((step, at) => ({ step, role: roleOf(step, at) })),
  );
  const groups = Map.groupBy(
    marked,
    ({ step, role }) => `${step.signature} ${role === 'repeated' || step === loss?.step}`,
  );
  return [...groups.values()]
    .flatMap((alike) => alike.filter(({ step }, at) => at < alikeMax || isHit(step)))
    .map(({ step: { atUs, host }, role }) => ({ atUs, host, ...(role && { role }) }));
}

/** The extra reads with which a program, after the fault, looks at data that it had changed before. */
function rereadsIn({ before, after, usual }: ApplicationSteps): WorkStep[] {
  return without(after, without(usual, before, nameKeyOf), nameKeyOf).filter(
    (read) =>
      !isActivity(read) &&
      before.some((write) => write.caller === read.caller && changesAny(write, readIn(read))),
  );
}

/** Undefined unless a program repeats a check, finds what its first attempt has committed, and then changes nothing more. */
function skippedRetryIn({ before, after }: ApplicationSteps, rereads: readonly WorkStep[]): Loss | undefined {
  for (const step of rereads) {
    const earlier = before.filter(({ caller }) => caller === step.caller);
    const check = earlier.find((other) => nameKeyOf(other) === nameKeyOf(step));
    const writes = earlier.filter(
      (write) => write.access!.committedUs !== undefined && changesAny(write, readIn(step)),
    );
    const goesOn = after
      .slice(after.indexOf(step))
      .some((later) => later.caller === step.caller && isActivity(later));
    if (check !== undefined && writes.length > 0 && !goesOn)
      return {
        step,
        role: 'skips',
        related: [check, ...earlier.filter(isActivity), ...after.filter(isActivity)],
      };
  }
  return undefined;
}

/**
 * Undefined unless the work has made all of its usual changes, and had already written the usual final values before its last write to one
 * of the `places` whose data is wrong.
 */
function lateWriteIn(
  { before, after, usual }: ApplicationSteps,
  places: readonly string[],
  ending: Ending,
): Loss | undefined {
  const isLasting = ({ changes, access }: WorkStep) => changes && access!.committedUs !== undefined;
  const made = [...before, ...after].filter(isLasting);
  const step = after.findLast((write) => isLasting(write) && changesAny(write, places));
  if (step === undefined || without(usual.filter(isLasting), made, nameKeyOf).length > 0) return undefined;
  const overwritten = changedIn(step.access!);
  const isRelated = (write: WorkStep) => isLasting(write) && changesAny(write, overwritten);
  const related = made.filter(isRelated);
  const countIn = (steps: readonly WorkStep[], field: Field) =>
    steps.filter((write) => isRelated(write) && writesValue(write, field)).length;
  // The usual work may give the same value to several rows.
  const wasWritten = (field: Field) =>
    countIn(made.slice(0, made.indexOf(step)), field) >= Math.max(1, countIn(usual, field));
  const lost = lostFieldsOf(ending, overwritten);
  return lost.length > 0 && lost.every(wasWritten) ? { step, role: 'overwrites', related } : undefined;
}

/** The usual final values that an end state lacks in some places, apart from ids, times and the changes of numbers. */
function lostFieldsOf({ telling, state, usual }: Ending, places: readonly string[]): Field[] {
  const unusual = without(state.effects, usual.effects, effectKeyOf);
  const isKept = (place: string, field: Field) =>
    unusual.some((effect) => effect.place === place && fieldOf(effect, field)?.value === field.value);
  return telling
    .filter((effect) => places.includes(accessedPlaceOf(effect)))
    .flatMap(({ place, fields }) => fields.filter((field) => !isKept(place, field)))
    .filter(({ role, value }) => role === 'value' && value !== hiddenValue);
}

/** Whether a statement is seen to write the value of a field. The values that go to SQLite and to files are not recorded. */
function writesValue({ access }: WorkStep, { name, value }: Field): boolean {
  const { summary = '', parameters = [] } = access!.remote ?? {};
  const isAmong = (texts: unknown) => scalarsIn(parsed(texts, false)).includes(String(value));
  const literals = [...summary.split(/\bwhere\b/i)[0]!.matchAll(/'([^']*)'/g)].map(([, text]) => text);
  const { command, assigned } = access!.syntax ?? {};
  if (command !== 'update') return isAmong([parameters, literals]);
  const parameter = assigned?.[name.split('.')[0]!];
  return parameter !== undefined && isAmong(parameter === 0 ? literals : parameters[parameter - 1]);
}
