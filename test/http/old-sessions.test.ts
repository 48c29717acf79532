import { expect, test } from 'vitest';
import { OldSessions } from '../../sim/http/workload/old-sessions.ts';

test.each([
  ['is locked out if only it is rejected', 'c2 401, c1 200', 1_000, true],
  ['is locked out if only it is forbidden', 'c2 403, c1 200', 1_000, true],
  ['is not locked out if everybody is rejected', 'c2 401, c1 401', 1_000, false],
  ['is not locked out if the request has worked for it', 'c1 200, c2 200, c2 401', 1_000, false],
  ['is not locked out if it is rejected much later', 'c1 200, c2 401', 60_000, false],
])('a client with an old session %s', (_, responses, sentMs, isLockedOut) => {
  const sessions = new OldSessions();
  sessions.add('c2', 'POST /login got 429', 0);
  for (const [client, status] of responses.split(', ').map((text) => text.split(' ')))
    sessions.observe(client!, {
      f: 'claim',
      isRead: false,
      status: Number(status),
      isSuccess: status === '200',
      sentMs,
    });
  expect(sessions.lockOut !== undefined).toBe(isLockedOut);
});
