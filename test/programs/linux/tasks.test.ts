/** How the steps of an executable are recognised, and whose they are taken to be. */
import { describe, expect, test } from 'vitest';
import { Accesses } from '../../../sim/engine/world/programs/accesses.ts';
import { StartLines } from '../../../sim/programs/linux/tasks/start-lines.ts';
import { ThreadTasks } from '../../../sim/programs/linux/tasks/tasks.ts';

describe('the start lines of a connection', () => {
  /** Each part is one write: by the server if it begins with `<`, and otherwise by the client. */
  function read(...parts: string[]) {
    const lines = new StartLines();
    const found = parts.flatMap(
      (part): string | number | never[] =>
        (part.startsWith('<')
          ? lines.fromServer(Buffer.from(part.slice(1)))
          : lines.fromClient(Buffer.from(part))?.url) ?? [],
    );
    return lines.isOtherProtocol ? [...found, 'other'] : found;
  }
  const [post, ok] = ['POST /a HTTP/1.1\r\n\r\n', '<HTTP/1.1 200 OK\r\n\r\n'];

  test.each([
    ['are found byte by byte', [...post, '<HTTP/1', '<.1 409 No'], ['/a', 409]],
    [
      'are found again on a connection that is kept',
      [post, ok, '{}GET /b HTTP/1.0\n', ok],
      ['/a', 200, '/b', 200],
    ],
    ['are not looked for in bodies', [post, post, ok, ok], ['/a', 200]],
    ['leave out interim responses', [post, '<HTTP/1.1 100 Continue\r\n\r\n', '{}', ok], ['/a', 200]],
    ['end with an upgrade', [post, '<HTTP/1.1 101 Switching\r\n\r\n', post], ['/a', 101, 'other']],
    ['are absent from HTTP/2', ['PRI * HTTP/2.0\r\n'], ['other']],
    ['are absent from a protocol that only quotes one', [`*2\r\n${post}`], ['other']],
    ['do not count without a request', ['<HTTP/1.1 408 Timeout\r\n\r\n', '<{}'], []],
    ['are absent if the server speaks first', ['<220 ready\r\n'], ['other']],
  ])('%s', (_, parts, expected) => expect(read(...parts)).toEqual(expected));
});

describe('a thread works', () => {
  const [first, second] = [{ task: { name: 'first' } }, { task: { name: 'second' } }];
  const [reader, other] = [{}, {}];
  function afterFirstRequest() {
    const run = { nowUs: 0, accesses: new Accesses() };
    const tasks = new ThreadTasks(run);
    tasks.switchTo(reader);
    tasks.begin(first);
    const taskOf = (thread: object, atUs: number) => {
      run.nowUs = atUs;
      tasks.switchTo(thread);
      return tasks.originOfStep().task.name;
    };
    return { tasks, taskOf };
  }

  test('for the request that it has read, whatever others read meanwhile', () => {
    const { tasks, taskOf } = afterFirstRequest();
    tasks.switchTo(other);
    tasks.begin(second);
    expect([taskOf(reader, 5), taskOf(other, 5)]).toEqual(['first', 'second']);
  });

  test('for the request of a thread that has just run, and stays with it', () => {
    const { taskOf } = afterFirstRequest();
    expect([taskOf(reader, 5), taskOf(other, 5), taskOf(other, 9)]).toEqual(['first', 'first', 'first']);
  });

  test('in the background if it wakes while a request is waiting', () => {
    expect(afterFirstRequest().taskOf(other, 5)).toBe('background');
  });

  test('in an event loop for the request that it has last dealt with, and then for one that is still open', () => {
    const { tasks, taskOf } = afterFirstRequest();
    tasks.begin(second);
    tasks.resume(first);
    expect(taskOf(reader, 0)).toBe('first');
    tasks.end(first);
    expect(taskOf(reader, 0)).toBe('second');
  });

  test('for a request that it has answered only until time passes', () => {
    const { tasks, taskOf } = afterFirstRequest();
    tasks.end(first);
    expect([taskOf(reader, 0), taskOf(reader, 5)]).toEqual(['first', 'background']);
  });
});
