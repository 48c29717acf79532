/** How the size of a shrunk failure is reported. */
import { expect, test } from 'vitest';
import { plainStyle } from '../../reports/style.ts';
import { explanationText } from '../../reports/terminal/explanation.ts';
import { shrunkText } from '../../reports/terminal/shrunk.ts';
import type { Shrunk } from '../../sim/engine/index.ts';
import { check } from '../results.ts';
import { forgetfulPair } from '../testing/forgetful.ts';

const lostWrite = () =>
  check(
    {
      protocol: forgetfulPair,
      duration: '1s',
      workload: { type: 'kv', script: [{ client: 'c1', at: '500ms', f: 'put', key: 'a', value: 1 }] },
      faults: [{ at: '10ms', for: '10ms', pause: { targets: ['n1'] } }],
      readBack: 'restart',
      checks: ['linearizable'],
    },
    { seed: '1' },
  );

test('the number of remaining faults mentions the final restart, which the counterexample shows too', async () => {
  expect((await lostWrite()).text).toMatch(/was killed.*1 fault → 0 plus the final restart/s);
});

test('a machine that only helps the servers of a protocol is not counted among them', async () => {
  const shrunk = (await lostWrite()).failure!.shrunk!;
  const { before, after, scenario, outcome } = shrunk;
  const withServices = {
    ...shrunk,
    before: { ...before, nodes: 6 },
    after: { ...after, nodes: 3 },
    scenario: { ...scenario, nodes: { node: 2, services: 1 } },
    outcome: { ...outcome, servers: 2 },
  };
  expect(shrunkText(withServices)).toContain('5 servers → 2');
});

test('shrinking that has got nowhere says that it has stopped early, and does not blame the budget', async () => {
  const finding = (await lostWrite()).failure!;
  const textsOf = (shrunk: Shrunk) => [
    shrunkText(shrunk),
    explanationText({ ...finding, shrunk }, plainStyle),
  ];
  expect(textsOf(finding.shrunk!).join()).not.toContain('stopped early');
  for (const text of textsOf({ ...finding.shrunk!, isCutShort: true, hasGivenUp: true })) {
    expect(text).toContain('stopped early');
    expect(text).not.toContain('budget');
  }
});
