/** Finds the line of a program that has sent a statement. Only recorded runs do this. */
import { existsSync, readFileSync } from 'node:fs';
import { unguarded } from '../guards/guards.ts';
import { near } from '../loader/module-error.ts';
import type { ServiceSpec } from '../scenario/machines/spec.ts';
import type { StreamSocket } from '../world/sockets/api.ts';
import type { Causes } from './causes.ts';
import type { Statement } from './dialect.ts';

/** @returns `file:line`; undefined if it is not known */
export type FindLine = (statement: Statement) => string | undefined;

/**
 * Pools and pipelines often write long after the program has called them, and with another caller on the stack. So SQL that stands in one
 * place of the program is attributed to that place. The same goes for a Redis command without a caller, if only one line has its name.
 * @param files the absolute paths of the programs' sources
 */
export function createLineFinder(files: () => readonly string[], service: ServiceSpec['service']): FindLine {
  let sources: readonly { readonly file: string; readonly text: string }[] | undefined;
  const known = new Map<string, string | undefined>();
  const onlyLineOf = (pattern: string) => {
    sources ??= files()
      .filter((file) => !file.includes('node_modules/') && existsSync(file))
      .map((file) => ({ file: near(file), text: readFileSync(file, 'utf8') }));
    const lines = sources.flatMap(({ file, text }) =>
      Array.from(
        text.matchAll(new RegExp(pattern, 'gi')),
        ({ index }) => `${file}:${text.slice(0, index).split('\n').length}`,
      ),
    );
    return lines.length === 1 ? lines[0] : undefined;
  };
  return ({ text, where }) => {
    if (service === 'redis' && where !== undefined) return where;
    const pattern = service === 'redis' ? callPattern(text) : literalPattern(text);
    if (!known.has(pattern))
      known.set(
        pattern,
        unguarded(() => onlyLineOf(pattern)),
      );
    return known.get(pattern) ?? where;
  };
}

const escaped = (text: string): string =>
  text.replace(/[^\w\s]/g, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** A pattern for a string literal with this SQL, in which parameters may be `?` or `${…}`. */
function literalPattern(sql: string): string {
  const parts = sql.split(/\$\d+/).map((part) => escaped(part).replaceAll(' ', '\\s+'));
  return `(['"\`])\\s*${parts.join('(?:\\$\\d+|\\?|\\$\\{[^}]*\\})')}\\s*\\1`;
}

/** Commands of Redis whose names are also methods of `Map` and other common classes. */
const commonMethod = /^(get|set|keys|exec|append|sort|type|select|copy)$/i;

function callPattern(command: string): string {
  const name = escaped(command.split(' ')[0]!);
  return `${commonMethod.test(name) ? '(?:redis|cache|client)\\w*' : ''}\\.${name}\\(`;
}

/** Remembers the line behind each write to a connection, until its bytes arrive. */
export class Origins {
  /** The writes that have not arrived yet, each with the position of its first byte in the stream. */
  readonly #writes: { readonly offset: number; readonly where: string | undefined }[] = [];
  #offset = 0;
  #where: string | undefined;

  constructor(socket: StreamSocket, causes: Causes | undefined) {
    socket.onPeerWrite = (offset) => void this.#writes.push({ offset, where: causes?.line() });
  }

  /** The next bytes of the stream, cut where their origin changes. */
  *split(bytes: Uint8Array): Generator<readonly [Uint8Array, string | undefined]> {
    for (let done = 0; done < bytes.length; ) {
      while (this.#writes[0] !== undefined && this.#writes[0].offset <= this.#offset)
        this.#where = this.#writes.shift()!.where;
      const size = Math.min(
        bytes.length - done,
        (this.#writes[0]?.offset ?? Number.POSITIVE_INFINITY) - this.#offset,
      );
      yield [bytes.subarray(done, done + size), this.#where];
      done += size;
      this.#offset += size;
    }
  }
}
