/** Places in source code, in words. */
import type { SourceLocation } from '../../sim/index.ts';

/** `src/api.ts:12:7`, or `src/api.ts:12`. */
export const locationText = ({ file, line, column }: SourceLocation): string =>
  column === undefined ? `${file}:${line}` : `${file}:${line}:${column}`;

/** `api.ts:12`. */
export const shortLocationText = ({ file, line }: SourceLocation): string =>
  `${file.replace(/.*[\\/]/, '')}:${line}`;
