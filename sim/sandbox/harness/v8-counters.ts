/** V8's own counters of the code that a thread has run. */
import { type Profiler, Session } from 'node:inspector';

/**
 * Starts to count, which V8 cannot do inside functions that it has already compiled. A thread has only one set of counters.
 * @param unit with `functions`, V8 only notes the first call of each
 * @returns a function that says what has run since its last call
 */
export function startCounters(unit: 'blocks' | 'functions'): () => Profiler.ScriptCoverage[] {
  const [session, detailed] = [new Session(), unit === 'blocks'];
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: detailed, detailed });
  return () => {
    let answer!: Profiler.ScriptCoverage[] | Error;
    // A session that is connected to its own thread answers synchronously.
    session.post('Profiler.takePreciseCoverage', (error, taken) => {
      answer = error ?? taken.result;
    });
    if (Array.isArray(answer)) return answer;
    throw answer;
  };
}
