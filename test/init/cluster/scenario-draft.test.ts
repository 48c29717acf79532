import { expect, test } from 'vitest';
import { ScenarioDraft } from '../../../sim/init/cluster/scenario-draft.ts';

const written = `# My cluster

# The nodes
machines:
  a: ./a.js # the leader
  # b: ./b.js

# To do
workload: TODO
duration: 5s
`;

test('a key is replaced together with the comments above it, and all else stays as it was written', () => {
  const draft = new ScenarioDraft(written);
  draft.replace(['workload'], ['# Done', 'workload: { type: kv }']);
  expect(draft.text).toBe(written.replace('# To do\nworkload: TODO', '# Done\nworkload: { type: kv }\n'));
  expect(draft.textOf('machines')).toBe('# The nodes\nmachines:\n  a: ./a.js # the leader\n  # b: ./b.js');
});

test('a key that is missing is added at the end', () => {
  const draft = new ScenarioDraft(written);
  draft.replace(['checks', 'nemesis'], ['nemesis: {}']);
  expect(draft.text).toBe(`${written}\nnemesis: {}\n`);
});

test('the line for editors survives, although it is directly above the first key', () => {
  const draft = new ScenarioDraft('# yaml-language-server: $schema=a.json\nmachines: {}');
  draft.replace(['machines'], ['machines: { a: ./a.js }']);
  expect(draft.text).toBe('# yaml-language-server: $schema=a.json\n\nmachines: { a: ./a.js }\n');
});
