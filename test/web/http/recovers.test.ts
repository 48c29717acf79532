import { expect, test } from 'vitest';
import type { FinishedRun } from '../../../sim/engine/index.ts';
import { serviceRecovers } from '../../../sim/web/http/recovers.ts';

const kinds: Readonly<Record<string, string>> = { 200: 'success', 409: 'declined', 500: 'error' };

/** The faults are over at the bar. */
test.each([
  ['GET 200 | GET 500, POST 200, GET 500, GET 500', 'failed'],
  ['POST 200 | POST 500, PUT 500, POST 500', 'failed'],
  ['GET 200 | GET 500', 'inconclusive'],
  ['GET 200 | GET 500, GET 500, GET 500, GET 200', 'passed'],
  ['GET 500 | GET 500, GET 500, GET 500', 'passed'],
  ['POST 200 | POST 500, GET 200, POST 500, POST 500', 'passed'],
  ['POST 200 | POST 409, POST 409, POST 409', 'passed'],
])('%s is %s', (text, expected) => {
  const history = text.split(/, | \| /).map((entry, at) => {
    const [method, label = ''] = entry.split(' ');
    return {
      f: method,
      request: { method },
      answer: { kind: kinds[label], label },
      call: at,
      callUs: at,
      returnUs: at,
    };
  });
  const run = { history, recoveryUs: { from: 1, to: 9 } } as unknown as FinishedRun;
  expect('judge' in serviceRecovers && serviceRecovers.judge(run, {}).verdict).toBe(expected);
});
