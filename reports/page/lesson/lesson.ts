/** A lesson as plain data. `sim/sweep/pages/lessons/lesson-file.ts` reads it from Markdown, and docs/guides/teaching.md describes that. */
import type { Tool } from '../cluster/actions.ts';
import type { PageSetup } from '../cluster/setup.ts';

/** Made from Markdown, without any markup of the author's own. It may contain names of machines: `{leader}`. */
export type Html = string;

export interface Lesson {
  readonly name: string;
  readonly title: string;
  readonly intro: Html;
  readonly prediction: Prediction;
  readonly steps: readonly LessonStep[];
  readonly challenge: Challenge;
  /** What steps and the challenge run. */
  readonly setups: readonly PageSetup[];
}

export interface Prediction {
  /** The question, as plain text. */
  readonly question: string;
  readonly options: readonly { readonly html: Html; readonly isRight: boolean }[];
  /** Shown after the last step. */
  readonly answer: Html;
}

export interface LessonStep {
  readonly title: string;
  readonly html: Html;
  /** An index of `Lesson.setups`. Steps with the same setup continue each other. */
  readonly setup: number;
  /** Where the step begins. Default: where the step before has ended. */
  readonly from?: Cue | undefined;
  readonly until: Cue;
}

export interface Challenge {
  readonly title: string;
  readonly html: Html;
  readonly hint: Html;
  /** Shown when the challenge is solved. */
  readonly success: Html;
  readonly setup: number;
  readonly from?: Cue | undefined;
  readonly goal: Goal;
  readonly faultsMax: number;
  readonly tools: readonly Tool[];
  readonly solution: readonly Move[];
}

/** What a challenge asks for. All of its parts must be true. */
export interface Goal {
  /** The name of a check. */
  readonly violates?: string | undefined;
  /** What must happen, in this order. */
  readonly happens?: readonly Cue[] | undefined;
  /** What must not happen before the rest of the goal is reached. */
  readonly never?: Cue | undefined;
}

/** The next moment of a run that fits. With none of `event`, `message`, `operation` and `violation`, it is the current one. */
export interface Cue {
  /** A name that a program logs, or the type of a trace event. */
  readonly event?: string | undefined;
  /** A kind of message. The moment is when it is halfway. */
  readonly message?: string | undefined;
  /** A function of the workload. The moment is when it ends. */
  readonly operation?: string | undefined;
  readonly result?: 'ok' | 'fail' | 'info' | undefined;
  /** The name of a check. */
  readonly violation?: string | undefined;
  /** The machine of an event or operation, or the sender of a message. */
  readonly host?: string | undefined;
  readonly to?: string | undefined;
  /** Values in the fields of the event, or anywhere in the message. Of an operation: `key`, `value` and `output`. */
  readonly with?: Readonly<Record<string, unknown>> | undefined;
  /** Selects the occurrence with this number, rather than the next one. */
  readonly count?: number | undefined;
  /** Moves the moment on by this much. */
  readonly afterUs?: number | undefined;
  /** Gives `host` a name for later cues and texts. */
  readonly as?: string | undefined;
}

/** One action of a solution. */
export interface Move {
  /** Default: right after the move before. For `drop`, `delay` and `duplicate`: the message. */
  readonly at?: Cue | undefined;
  /** `repair` ends the oldest fault of `host`. */
  readonly do: Tool | 'repair';
  readonly host?: string | undefined;
  readonly others?: readonly string[] | undefined;
  readonly byUs?: number | undefined;
  readonly f?: string | undefined;
  readonly key?: string | undefined;
  readonly value?: unknown;
}

/** A lesson in the list of a site. */
export interface CourseEntry extends Pick<Lesson, 'name' | 'title'> {
  readonly question: string;
}
