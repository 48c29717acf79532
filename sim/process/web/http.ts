/** The modules `http` and `https` of a simulated process: Node's own, on its sockets and its clock. */
import type { System } from '../net/system.ts';
import { derive, type LibraryPart } from '../node-library.ts';
import { createParserBinding } from './http-parser.ts';

// Captured at load, because guards replace it during a run.
const RealDate = Date;

export function httpPart({ host, loop }: System): LibraryPart {
  let [second, text] = [0, ''];
  /** For the header `Date`. */
  function utcDate(): string {
    const now = Math.floor(loop.clock.now() / 1000);
    if (now !== second) [second, text] = [now, new RealDate(now * 1000).toUTCString()];
    return text;
  }
  return {
    copies: /^(https?|_http_\w+)$/,
    modules: { 'internal/http': (below) => derive(below(), { utcDate }) },
    bindings: { http_parser: () => createParserBinding(loop.clock, host) },
  };
}
