/** What the end of an operation says about the system that was asked. The workload decides that; checkers only read it. */

/**
 * - `success`: the system did what was asked.
 * - `missing`: it has no such thing.
 * - `conflict`: the operation does not fit the current data, as when the last seat is taken or a condition does not hold.
 * - `declined`: its rules forbid this operation with these arguments.
 * - `rejected`: it turned the operation down for any other reason, such as a missing login.
 * - `failed`: it reported an error without saying whose fault that is, or whether anything was done.
 * - `busy`: it did nothing, and asks the client to try again soon.
 * - `exhausted`: it did nothing, because the client has used up a quota and must wait for long.
 * - `unavailable`: it refused to work on the operation.
 * - `error`: it broke down while it worked on the operation.
 * - `disconnected`: the connection was refused, or broke.
 * - `none`: there was no answer in time.
 */
export type AnswerKind =
  | 'success'
  | 'missing'
  | 'conflict'
  | 'declined'
  | 'rejected'
  | 'failed'
  | 'busy'
  | 'exhausted'
  | 'unavailable'
  | 'error'
  | 'disconnected'
  | 'none';

export interface Answer {
  readonly kind: AnswerKind;
  /** What people call it, such as `409`. Checkers show it, and tell two answers apart by it, but never look inside. */
  readonly label?: string;
  /** The machine that was asked, if the client had a choice. */
  readonly by?: string;
  /** Set for a success whose content suggests a refusal, such as `{ "ok": false }`. It is still compared like any other success. */
  readonly isDoubtful?: true;
}

interface Ended {
  readonly type: 'ok' | 'fail' | 'info';
  readonly answer?: Answer | undefined;
}

const byType = { ok: 'success', fail: 'unavailable', info: 'none' } as const;

/** For an operation whose workload does not classify answers, the kind follows from its type. */
export const answerOf = ({ type, answer }: Ended): AnswerKind => answer?.kind ?? byType[type];

/** Whether a write has worked. A doubtful success must have changed data. */
export const isWorking = (answer: Answer, hasChangedData: boolean): boolean =>
  answer.kind === 'success' && (hasChangedData || !answer.isDoubtful);

/** Whether the system could not work properly, so that the operation may or may not have taken effect. */
export const isServerFailure = (kind: AnswerKind): boolean => kind === 'error' || kind === 'unavailable';

/** Whether a rate limit has turned the request away. That depends on time, and means that nothing was done. */
export const isThrottled = ({ answer }: Ended): boolean =>
  answer?.kind === 'busy' || answer?.kind === 'exhausted';
