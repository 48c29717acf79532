/** What is wrong with a scenario, and where. */

/** A problem with a scenario file, module or option. Tools can rely on `code` and the fields that go with it. */
export type Problem = ProblemDetails & {
  /** The file, or `--set network.loss` for a value from the command line. */
  readonly file: string;
  /** From 1; absent if the value does not come from a text. */
  readonly line?: number;
  /** From 1, in UTF-16 units; absent if the value does not come from a text. */
  readonly column?: number;
  /** Where the value is (`faults[0].at`); absent if there is a line. */
  readonly path?: string;
};

/** A problem regardless of its location. */
export type ProblemDetails = ProblemFacts & {
  /** An English phrase for people. No code depends on its wording, or on that of the hint. */
  readonly message: string;
  /** What to write instead, or which values are valid. */
  readonly hint?: string;
  /** Further lines for people, such as what a program has printed. */
  readonly notes?: readonly string[];
};

type ProblemFacts =
  /** `suggestion` is the most similar of the known names, if any is similar. */
  | {
      readonly code: 'unknown-key' | 'unknown-name';
      readonly name: string;
      readonly known: readonly string[];
      readonly suggestion?: string;
    }
  /**
   * `unknown-host`: the scenario has no such machine. `duplicate`: the name or key occurs twice. `reserved-key`: the key has
   * a special meaning in JavaScript.
   */
  | { readonly code: 'unknown-host' | 'duplicate' | 'reserved-key'; readonly name: string }
  /** `expected` lists types (`map`, `list`, `text`, `integer` …), notations (`duration`, `odds` …) or literal values. */
  | { readonly code: 'invalid-value'; readonly expected: readonly string[] }
  /** The limits are inclusive and written as in a file. They apply to a number, a duration or the length of a list. */
  | { readonly code: 'out-of-range'; readonly min?: number | string; readonly max?: number | string }
  | {
      /**
       * - `syntax`: the text is not YAML, or uses a feature of YAML that scenarios do not support
       * - `too-large`: the text or value exceeds a limit that protects the parser
       * - `missing`: a required value is absent
       * - `conflict`: two parts of the scenario contradict each other
       * - `no-effect`: the value would change nothing
       * - `unsupported`: the protocol does not offer what the scenario needs
       * - `invalid-path`: `--set` names a place that the scenario does not have
       * - `not-found`, `unreadable`: of a file, folder or module
       * - `invalid-file`: a file is not a scenario, or a module cannot be loaded or lacks an export
       */
      readonly code:
        | 'syntax'
        | 'too-large'
        | 'missing'
        | 'conflict'
        | 'no-effect'
        | 'unsupported'
        | 'invalid-path'
        | 'not-found'
        | 'unreadable'
        | 'invalid-file';
    };

/** `file:line:column: message (hint)`, or `file: path: message (hint)` for a value without a line. */
export function formatProblem(problem: Problem): string {
  const { file, line, column, path, message, hint } = problem;
  const location = line === undefined ? (path ? `${file}: ${path}` : file) : `${file}:${line}:${column}`;
  return hint === undefined ? `${location}: ${message}` : `${location}: ${message} (${hint})`;
}

/** The line of a problem, and its notes below it. */
export const problemLines = (problem: Problem): string[] => [
  formatProblem(problem),
  ...(problem.notes ?? []).map((note) => `  ${note}`),
];

/** Keys and indexes from the root of a scenario to one of its values. */
export type Path = readonly (string | number)[];

const unclear = /^$|[\p{C}\p{Z}]/u;

/** `faults[0].kill.targets`. Empty keys and those with spaces or control characters are quoted. */
export function formatPath(path: Path): string {
  let text = '';
  for (const step of path) {
    const name = typeof step === 'string' && unclear.test(step) ? JSON.stringify(step) : step;
    text += typeof step === 'number' ? `[${step}]` : `${text && '.'}${name}`;
  }
  return text;
}

/** The inverse of `formatPath`; undefined if the text is no path. */
export function parsePath(text: string): Path | undefined {
  if (!/^[\w-]+(\.[\w-]+|\[\d{1,6}\])*$/.test(text)) return undefined;
  return text
    .split(/\.|(?=\[)/)
    .map((step) => (/^\[?\d+\]?$/.test(step) ? Number(step.replace(/[[\]]/g, '')) : step));
}

/** A problem with the value at a path, or with its key. `Source.locate` finds its line. */
export type Issue = ProblemDetails & { readonly path: Path; readonly at?: 'key' | 'value' };
