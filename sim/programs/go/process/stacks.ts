/** Reads what Go's runtime prints about a goroutine. */
import { join, posix } from 'node:path';
import type { SourceLocation } from '../../../engine/source-location.ts';
import type { GoBinary } from '../build/build.ts';
import { linuxSuffix } from '../build/shims.ts';

type Packages = Pick<GoBinary, 'folders' | 'standard'>;

interface Frame extends SourceLocation {
  readonly name: string;
}

/**
 * The frames of the first goroutine in a dump that are outside the standard library, innermost first. The files of the user's packages get their
 * real paths.
 */
export function framesIn(dump: string, { folders, standard }: Packages): Frame[] {
  const [, first = ''] = dump.split(/^goroutine \d+ .*$/m);
  return [
    ...first.matchAll(/^(?:created by )?(\S+?)(?:\([^()]*\)| in goroutine \d+)?\n\t(.+):(\d+)/gm),
  ].flatMap(([, name, path, line]) => {
    const [folder, base] = [posix.dirname(path!), posix.basename(path!).replace(`${linuxSuffix}.go`, '.go')];
    if (standard.includes(folder)) return [];
    const real = folders[folder === '.' ? 'command-line-arguments' : folder];
    return {
      name: name!.replace(/^.*\//, ''),
      file: real === undefined ? `${folder}/${base}` : join(real, base),
      line: Number(line),
    };
  });
}

/** Names the loop of a goroutine, such as `main.run > main.isLeader`. It may be in the innermost function, or in the one that calls it. */
export function loopIn(dump: string, packages: Packages): string {
  const [calls = ''] = dump.split(/^created by /m);
  const names = framesIn(calls, packages).map(({ name }) => name);
  return names.slice(0, 2).reverse().join(' > ') || 'the standard library';
}

/** The line with which the runtime begins its last words. */
export const lastWords = /^(panic|fatal error): /m;

/** Turns the report of a panic or a fatal error into an error whose stack has Go's files and lines. */
export function errorOf(report: string, packages: Packages): Error {
  const [heading = '', name = 'panic'] = lastWords.exec(report) ?? [];
  const [message = ''] = report.slice(heading.length).split(/\n(?:\[signal |\n|goroutine \d)/);
  const error = Object.assign(new Error(message.replace(/\s*\n\s*/g, '; ').trim()), { name });
  const frames = framesIn(report, packages).map(({ name, file, line }) => `    at ${name} (${file}:${line})`);
  error.stack = [`${name}: ${error.message}`, ...frames].join('\n');
  return error;
}
