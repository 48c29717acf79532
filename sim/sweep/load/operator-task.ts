/** Tells the tasks of an operator that are requests from those that are commands. */

/** The parts of a task that is an HTTP request. Undefined for a command. */
export function requestIn(task: string) {
  const [, method, url, body] =
    /^([A-Z]+) (https?:\/\/(?:\{(?:[^{}]|\{[^{}]*\})*\}|[^\s{])+)(?: (.+))?$/s.exec(task) ?? [];
  return method === undefined ? undefined : { method, url: url!, body };
}

/** Whether a task that is no request was meant to be one, but lacks the beginning of its URL. */
export const looksLikeRequest = (task: string): boolean => /^(GET|PUT|POST|PATCH|DELETE) /.test(task);
