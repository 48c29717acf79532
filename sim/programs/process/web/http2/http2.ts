/** The module `http2` of a simulated process: Node's own, on a simulated binding. The real one writes from the real event loop. */

import type { Untyped } from '../../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../../net/system.ts';
import { bindClass, derive, type LibraryPart } from '../../node-library.ts';
import { type Callbacks, callbackNames } from './callbacks.ts';
import { FilePart, StreamPipe } from './file-pipe.ts';
import { Http2Session } from './session.ts';
import { Http2Stream } from './stream.ts';

export function http2Part(system: SocketProcess, answered: Callbacks['answered']): LibraryPart {
  const callbacks = { answered } as Callbacks;
  function setCallbackFunctions(...functions: unknown[]): void {
    for (const [index, name] of callbackNames.entries()) Reflect.set(callbacks, name, functions[index]);
  }
  /** Only `http2` asks for a handle to a part of a file. */
  const withParts: ProxyHandler<Untyped> = {
    construct: (Whole, [fd, offset, length]) =>
      offset === undefined ? new Whole(fd) : new FilePart(system.library.require('fs'), fd, offset, length),
  };
  return {
    copies: /^(http2|internal\/http2\/.*)$/,
    bindings: {
      http2: (below) =>
        derive(below(), {
          Http2Session: bindClass(Http2Session, system, callbacks),
          Http2Stream,
          setCallbackFunctions,
        }),
      fs(below) {
        const fs = below();
        return derive(fs, { FileHandle: new Proxy(fs.FileHandle, withParts) });
      },
      stream_pipe: () => ({ StreamPipe }),
    },
  };
}
