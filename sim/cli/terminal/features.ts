/** The capabilities of an output stream: rewriting a line, width, and colour. */
import type { WriteStream } from 'node:tty';

export interface TerminalFeatures {
  /** Whether a progress line may be rewritten: only on a terminal, and not in CI. */
  readonly isLive: boolean;
  readonly columns: number;
  /** `NO_COLOR` overrides `FORCE_COLOR`, which overrides the type of the stream. */
  readonly hasColor: boolean;
  /**
   * Whether the terminal may be unable to show characters outside ASCII. That follows from `TERM`, and from the first
   * of `LC_ALL`, `LC_CTYPE` and `LANG` that is set.
   */
  readonly isAscii: boolean;
}

const columnsDefault = 80;

type Environment = Readonly<Record<string, string | undefined>>;
type Stream = Partial<Pick<WriteStream, 'isTTY' | 'columns'>>;

export function detectTerminal(stream: Stream, environment: Environment = process.env): TerminalFeatures {
  const isTerminal = stream.isTTY === true && environment.TERM !== 'dumb';
  const isCi = isSet(environment.CI);
  return {
    isLive: isTerminal && !isCi,
    columns: stream.columns || columnsDefault,
    hasColor: colorOf(environment) ?? (isTerminal && !isCi),
    isAscii: isAscii(environment),
  };
}

function isAscii({ LC_ALL, LC_CTYPE, LANG, TERM }: Environment): boolean {
  const locale = LC_ALL || LC_CTYPE || LANG || 'UTF-8';
  // The Linux console lacks most symbols.
  return !/utf-?8/i.test(locale) || TERM === 'linux';
}

/** https://no-color.org: any value except the empty one counts. */
function colorOf({ NO_COLOR, FORCE_COLOR }: Environment): boolean | undefined {
  if (NO_COLOR !== undefined && NO_COLOR !== '') return false;
  if (FORCE_COLOR !== undefined) return isSet(FORCE_COLOR) || FORCE_COLOR === '';
  return undefined;
}

const isSet = (value: string | undefined): boolean =>
  value !== undefined && !['', '0', 'false'].includes(value);
