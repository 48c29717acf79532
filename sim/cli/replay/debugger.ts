/** Makes an attached debugger stop in the user's code, rather than somewhere inside the simulator. */
import { type Debugger, Session } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { isInPackage } from '../../platform/paths.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';

/** V8 reports at most this many places for breakpoints at once. */
const locationsMax = 1000;

/**
 * Pauses once, at the next statement of the user's own files. For that, a second debugger in this thread sets a breakpoint on every
 * statement, and leaves when the first one is hit.
 */
export function pauseInUserCode(onPause: () => void): void {
  unguarded(() => {
    const session = new Session();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (isOfUser(params)) breakEverywhere(session, params.scriptId);
    });
    session.once('Debugger.paused', () => {
      session.post('Debugger.disable');
      onPause();
    });
    session.post('Debugger.enable');
  });
}

/** Scripts from skerry's loader have a negative start column, which makes up for the wrapper around the module. */
function isOfUser({ url, startColumn }: Debugger.ScriptParsedEventDataType): boolean {
  return startColumn < 0 && url.startsWith('file:') && !isInPackage(fileURLToPath(url));
}

/** Sets a breakpoint at every place of a script. A session that is connected to its own thread answers synchronously. */
function breakEverywhere(session: Session, scriptId: string): void {
  let start: Debugger.Location | undefined = { scriptId, lineNumber: 0, columnNumber: 0 };
  while (start !== undefined) {
    let found: readonly Debugger.BreakLocation[] = [];
    session.post('Debugger.getPossibleBreakpoints', { start }, (_, result) => {
      found = result?.locations ?? [];
    });
    for (const location of found) session.post('Debugger.setBreakpoint', { location }, () => {});
    const last = found[locationsMax - 1];
    start = last && { scriptId, lineNumber: last.lineNumber + 1, columnNumber: 0 };
  }
}
