import { expect, test } from 'vitest';
import { attackTexts, noFailoverLines } from '../../reports/words/attacks.ts';

test('a pass adds up what its runs went through, and tells the attacks that missed from those that were never tried', () => {
  const study = { startUs: 2e6, leader: 'elected', failoverUs: 1_500_000, timeoutsUs: [1e6, 7e6] };
  const attacked = {
    study,
    writesUnderFaults: 3,
    attacks: { effective: { cut: 2, stall: 0, pause: 0 }, tried: ['cut', 'stall'], failovers: 2 },
  };
  expect(attackTexts([attacked, attacked, { study, writesUnderFaults: 1 }])).toEqual({
    measured: 'starts in 2s; elects a leader; a failover takes 1.5s; callers retry or give up after 1s or 7s',
    attacks: 'cut×4; 4 forced failovers; 7 writes under faults',
    'attacks without an effect': 'stall',
    'attacks that were not reached': 'pause',
  });
});

test.each([
  [{ leader: 'none' }, 'elects no leader'],
  [{ leader: 'n1' }, 'n1 leads, and nobody takes over'],
  [{}, 'could not tell who leads'],
])('the study %j reads "%s"', (study, text) => {
  expect(attackTexts([{ study }]).measured).toContain(text);
});

test('a lock has no study, but lists its attacks', () => {
  expect(
    attackTexts([{ attacks: { effective: { stop: 2, jump: 0 }, tried: ['stop', 'jump'], failovers: 0 } }]),
  ).toEqual({
    measured: '',
    attacks: 'stop×2',
    'attacks without an effect': 'jump',
    'attacks that were not reached': '',
  });
});

test.each([
  ['n1', 0, undefined, [expect.stringContaining('Nobody took over from n1')]],
  ['n1', 0, { leader: 'n1' }, []],
  ['elected', 0, undefined, [expect.stringContaining('No attack got the leader replaced')]],
  ['elected', 1, undefined, []],
  ['none', 0, undefined, []],
])(
  'the warning for the leader "%s" after %i failovers, if the scenario states %j',
  (leader, failovers, stated, lines) => {
    const attacks = { effective: {}, tried: [], failovers };
    expect(noFailoverLines([{ study: { leader } }, { study: { leader }, attacks }], stated)).toEqual(lines);
  },
);
