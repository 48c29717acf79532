/** What the page tells about the statements of a race. */

import { expect, test } from 'vitest';
import { storyOf } from '../../../reports/page/lesson/story.ts';
import { reportPlugin } from '../../reports/plugin.ts';

test('a story says what part a statement plays in a race', () => {
  const event = {
    type: 'statement',
    client: 'api',
    host: 'db',
    text: 'select 1',
    task: { name: 'POST /book' },
  };
  expect(
    storyOf([{ type: 'event', atUs: 1, event, role: 'stale read' } as never], [], [reportPlugin])[0]!
      .sentences,
  ).toEqual(['api sent “select 1” to db', 'POST /book reads data that is about to change']);
});
