/** Places in source code, in words. */
import type { SourceLocation } from '../../sim/engine/index.ts';

/** The path of a file, which begins with the name of its package if it is in one: `better-auth/dist/api.mjs`. */
export const packageRelative = (file: string): string => file.replace(/^(.*[\\/])?node_modules[\\/]/, '');

/** `src/api.ts:12`, `better-auth/dist/api.mjs:12`. */
export const packageRelativeText = ({ file, line }: SourceLocation): string =>
  `${packageRelative(file)}:${line}`;

/** `api.ts:12`, `better-auth/…/api.mjs:12`. */
export function shortLocationText({ file, line }: SourceLocation): string {
  const path = packageRelative(file);
  const short =
    path === file ? file.replace(/.*[\\/]/, '') : path.replace(/^((?:@[^/]+\/)?[^/@]+\/).+\//, '$1…/');
  return `${short}:${line}`;
}
