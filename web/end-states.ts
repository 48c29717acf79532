/** The states in which work comes to rest after faults, as plain JSON data for reports, failure files and accepted findings. */

import { briefList } from '../reports/words/lists.ts';
import type { Operation } from '../sim/check/history.ts';
import { aimedFaultsFor } from '../sim/engine/search/nemesis/table.ts';
import type { WebBugKind } from './evidence.ts';

/** The rows of the engine's table that can hit the callee of a step. */
export const calleeFaults = () =>
  aimedFaultsFor('end states').filter(({ at, hits }) => at.includes('call') && hits === undefined);

const ownFaultKinds = ['caller-crash', 'callee-crash', 'reset', 'delay', 'loss', 'error', 'timeout'] as const;
export const stepFaultKinds = [...ownFaultKinds, ...calleeFaults().map(({ name }) => name)] as const;
export const stepFaultMoments = ['before', 'after', 'idle'] as const;

/** A fault that hits one step of some work. */
export interface StepFault {
  /** `error` and `timeout` are faults of a mock. Any other name is that of one of the `calleeFaults`. */
  readonly by: (typeof ownFaultKinds)[number] | (string & {});
  /** Before the step is carried out, or after it. `idle` is before the work begins: a program restarts, or an open connection is reset. */
  readonly when: (typeof stepFaultMoments)[number];
  /** The entry of the program that takes the step. */
  readonly caller: string;
  /** The entry of the machine that carries it out. */
  readonly callee: string;
  /** The statement or call without its values, or else `start`, `connect` or `respond`. */
  readonly step: string;
  /**
   * Which occurrence of the step the fault hits, counted from 1 since the previous fault. If `when` is `after`, only steps that change
   * something are counted.
   */
  readonly nth: number;
  /** Set if the steps that change nothing count instead. */
  readonly isRead?: boolean | undefined;
  /** For a commit: the tables that its transaction has changed. They only serve to describe the fault. */
  readonly commits?: readonly string[] | undefined;
  /** For a step of a library, such as a queue: what reports call it, since its statement would mean nothing to the user. */
  readonly label?: string | undefined;
}

/**
 * From the best to the worst:
 * - `complete`: as without the fault. `undone`: as if nothing had happened.
 * - `counted`: as without the fault, except for a higher counter that nobody sees, in a row that the work has created. It only warns.
 * - `open`: only the owner of the system can tell.
 * - `partial`: a part of the work is done, and nothing has tried to repair that.
 * - `endless`: the work never ends.
 * - `closed`: the service still fails the same request long after the fault.
 * - `lost`: the client was told of a success whose effect is missing.
 * - `repeated`: an effect has happened more often than without the fault.
 */
export const endVerdicts = [
  'complete',
  'undone',
  'counted',
  'open',
  'partial',
  'endless',
  'closed',
  'lost',
  'repeated',
] as const;
export type EndVerdict = (typeof endVerdicts)[number];

export const passes = (verdict: EndVerdict): boolean => verdict === 'complete' || verdict === 'undone';

/** Equal rows, keys or calls in one place. */
export interface ShownEffect {
  /** `db/orders`, `cache/cart:#`, or `payments POST /charges`. */
  readonly place: string;
  readonly noun: 'row' | 'entry' | 'call';
  readonly change: 'added' | 'changed' | 'removed';
  /** The text of each field: `paid`, or `+10` for a number that has grown. Ids and times are `hiddenValue`. */
  readonly fields: Readonly<Record<string, string>>;
  /** The names of the fields whose text is the change of a number, rather than its value. */
  readonly deltas?: readonly string[];
  readonly count: number;
  /** If the work began by creating several rows, such as orders: which of them this effect belongs to, counted from 1. */
  readonly owner?: number | undefined;
}

export const hiddenValue = '#';

/** `down by 1`, since a reader would take `-1` for the number itself. */
export const deltaText = (delta: number): string => `${delta < 0 ? 'down' : 'up'} by ${Math.abs(delta)}`;

/** Whether the text of a field is a link to a column of the same name, as `<orders.user_id>` is in `user_id`. */
export const linksToNamesake = (name: string, text: string): boolean =>
  text.startsWith('<') && text.endsWith(`.${name}>`);

export interface EndState {
  /** For each request: `success`, `no success`, or an unusual answer with a successful status. */
  readonly told: readonly string[];
  readonly effects: readonly ShownEffect[];
  readonly verdict: EndVerdict;
  /** Set for the usual state if a queue gives up a job even without a fault, so that the work is not done there. */
  readonly hasFailedJob?: true;
  /** The simplest faults that lead there. */
  readonly faults: readonly StepFault[];
  /** The name of its finding. Absent if it passes, or if the scenario has no model by which to judge it. */
  readonly finding?: string | undefined;
}

export interface EndStateTable {
  /** The name of the request in the scenario. */
  readonly request: string;
  /** Such as `POST /orders`. */
  readonly route: string;
  /** If the work of the route can go several ways without a fault, what has chosen this one, such as `with card "declined"`. */
  readonly variant?: string;
  /** The distinct end states. The first is the one that is reached without a fault. */
  readonly states: readonly EndState[];
  /** How many runs have had one fault, a second one during the recovery, and two pieces of work. */
  readonly runs: { readonly once: number; readonly twice: number; readonly paired: number };
  /** How long the system had to stay quiet, in microseconds, before the work counted as finished. */
  readonly restUs: number;
  /** Set if the search has ended at a failure, so that there may be further states. */
  readonly isCutShort?: true;
  /** Set if only the first few faults were to be tried. Another table has the whole search, unless the sweep was stopped first. */
  readonly isOpening?: true;
  /** Set if the search was interrupted: the kind of run that it had got to, and how many faults of that kind were left. */
  readonly remaining?: { readonly stage: 'once' | 'twice' | 'paired'; readonly faults: number };
}

/** The evidence of an end state that does not pass. */
export interface EndStateEvidence {
  readonly type: 'web/end-state';
  readonly usual: EndState;
  readonly state: EndState;
  readonly operations: readonly Operation[];
  /** When the steps of the work were carried out, and by whom. Of a step that keeps coming back, only the first few. */
  readonly steps: readonly {
    readonly atUs: number;
    readonly host: string;
    readonly role?: 'hit' | 'repeated' | 'retried' | 'skips' | 'overwrites' | undefined;
  }[];
}

/** The `kind` of an end state in an accepted finding, whatever its verdict is. */
export const endStateKind = 'end state';

export const [success, noSuccess] = ['success', 'no success'];

/** Rewrites an end state's details as if every request had succeeded. Only the first line, which says what the clients got, changes. */
export const detailsWithSuccess = (details: readonly string[]): string[] =>
  details.map((line, at) => (at === 0 ? line.replaceAll(noSuccess, success) : line));

/** The name of the log event with which a fault shows in a trace. Its fields are the `StepFault`. */
export const stepFaultEvent = 'step-fault';

/** `orders crashes after PUT /charges/#`. */
export function stepFaultText({
  by,
  when,
  caller,
  callee,
  step: name,
  nth,
  commits,
  label,
}: StepFault): string {
  if (when === 'idle')
    return by === 'reset' ? `an idle connection from ${caller} to ${callee} is reset` : `${caller} starts`;
  if (name === 'respond') return `${caller} crashes right after its response`;
  if (name === 'connect') {
    const fate = by === 'delay' ? 'stalls' : when === 'before' ? 'is refused' : 'is reset';
    return `a new connection from ${caller} to ${callee} ${fate}`;
  }
  const step = commits
    ? `"COMMIT" (${nth > 1 ? `no. ${nth}, ` : ''}of ${briefList(commits, 3)})`
    : `${label ?? `"${name.replace(/….*/, '…')}"`}${nth > 1 ? ` (no. ${nth})` : ''}`;
  const texts: Record<StepFault['by'], string> = {
    'caller-crash': `${caller} crashes ${when} ${step}`,
    'callee-crash': `${callee} goes down ${when} ${step}`,
    reset: `the connection to ${callee} is reset ${when} ${step}`,
    delay: when === 'before' ? `${step} reaches ${callee} late` : `${callee} replies late to ${step}`,
    loss: `the reply from ${callee} to ${step} is lost`,
    error: `${callee} fails ${step}`,
    timeout: `${callee} carries out ${step}, but times out`,
  };
  return texts[by] ?? `${by} of ${callee} ${when} ${step}`;
}

export const stepFaultsText = (faults: readonly StepFault[]): string =>
  faults.map(stepFaultText).join(', and then ');

export const bugKinds: Partial<Record<EndVerdict, Exclude<WebBugKind, 'race condition' | 'hang'>>> = {
  counted: 'repeated effect',
  open: 'other end state',
  partial: 'partial write',
  endless: 'endless work',
  closed: 'endless refusal',
  lost: 'lost work',
  repeated: 'repeated effect',
};
