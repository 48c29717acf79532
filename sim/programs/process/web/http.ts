/** The modules `http` and `https` of a simulated process: Node's own, on its sockets and its clock. */
import { originalOf } from '../../../sandbox/guards/guards.ts';
import type { SocketProcess } from '../net/system.ts';
import type { LibraryPart } from '../node-library.ts';
import { createParserBinding } from './http-parser.ts';

// Captured at load, because guards replace it during a run.
const RealDate = originalOf(Date);

export function httpPart({ host, loop, library }: SocketProcess): LibraryPart {
  /** For the header `Date`. */
  function MachineDate(): Date {
    return new RealDate(loop.clock.now());
  }
  return {
    copies: /^(https?|_http_\w+|internal\/http\/\w+)$/,
    modules: { 'internal/http': () => library.evaluate('internal/http', { Date: MachineDate }) },
    bindings: { http_parser: () => createParserBinding(loop.clock, host) },
  };
}
