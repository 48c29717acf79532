/** zod's messages depend on its locale, which other code in the process may set. Problems do not. */
import { afterEach, expect, test } from 'vitest';
import { z } from 'zod';
import { LEAST, parse } from './fixture.ts';

const text = `${LEAST}
duration: 5
recovery: [1]
core: most
nodes: 1.5
options: 3
network: { loss: [], latency: 7, los: 1%, checksums: maybe, bandwidth: { rate: 5 } }
disk: { capacity: 10, read: { dist: weibull }, write: { median: 1ms }, sync: soon }
workload: { clients: -1, type: "" }
faults:
  - { at: 1s, gremlins: 3 }
  - { at: 1s, kill: { targets: leadr } }
  - { at: 1s, partition: { groups: [[n1]] } }
  - { at: 1s, disk: { targets: all, full: 3 } }
  - 5
buggify: maybe
seeds: 5
ties: lifo
limits: { events: 0 }
`;

afterEach(() => {
  z.config(z.locales.en());
});

test.each(['de', 'ja'] as const)('problems are the same in the locale %s', (locale) => {
  const parsed = parse(text);
  expect(parsed.ok ? 0 : parsed.problems.length).toBeGreaterThan(20);
  z.config(z.locales[locale]());
  expect(parse(text)).toEqual(parsed);
});
