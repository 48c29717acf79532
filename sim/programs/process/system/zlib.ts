/** The modules `zlib` and `stream/web` of a thread. A chunk is compressed at once, and its result arrives in a later event. */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { ThreadPool } from '../loop/event-loop.ts';
import { derive, type LibraryPart } from '../node-library.ts';

const engines = ['Zlib', 'BrotliEncoder', 'BrotliDecoder', 'ZstdCompress', 'ZstdDecompress'];

export function zlibPart(loop: ThreadPool): LibraryPart {
  const zlib = () => {
    const real = nodeInternals().binding('zlib');
    const present = engines.filter((name) => name in real);
    return derive(real, Object.fromEntries(present.map((name) => [name, withoutThreads(real[name], loop)])));
  };
  return { copies: /^(zlib|stream\/web|internal\/webstreams\/compression)$/, bindings: { zlib } };
}

const withoutThreads = (Engine: Untyped, loop: ThreadPool) =>
  class extends Engine {
    #onWritten = () => {};

    init(...args: Untyped[]): unknown {
      this.#onWritten = args.find((arg) => typeof arg === 'function');
      return super.init(...args);
    }

    write(...args: unknown[]): void {
      const { onerror } = this;
      let complete = () => this.#onWritten();
      this.onerror = (...details: unknown[]) => {
        complete = () => onerror.apply(this, details);
      };
      try {
        this.writeSync(...args);
      } finally {
        this.onerror = onerror;
      }
      loop.pool('ZLIB', complete);
    }
  };
