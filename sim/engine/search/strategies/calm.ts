/** Runs without faults. They decide whether a warning about wrong data is a failure; see `verdict/wrong-data.ts`. */
import type { Outcome } from '../../run/outcome.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { needsCalmRun } from '../../verdict/wrong-data.ts';

export const calm: Strategy = {
  name: 'calm',
  about: 'There are no faults, lost messages or wrong clocks, and all other settings keep their defaults.',
  // A sweep only runs it after such a warning.
  appliesTo: () => false,
  keepsDefaults: true,
  overrides({ faults, network, clocks }) {
    const loss = [0, 1] as const;
    const links = network.links.map((link) => ({ ...link, loss }));
    const isLossy = [network, ...network.links].some((each) => each.loss?.[0]);
    return [
      ...(faults.length > 0 ? [createSetting('faults', [], { faults: [] })] : []),
      ...(isLossy ? [createSetting('network.loss', 0, { network: { loss, links } })] : []),
      ...(clocks.skewUs > 0 ? [createSetting('clocks.skew', '0s', { clocks: { skewUs: 0 } })] : []),
      ...(clocks.driftPpm ? [createSetting('clocks.drift', 0, { clocks: { driftPpm: 0 } })] : []),
    ];
  },
  install() {},
};

/** The seeds that these outcomes call for. */
export const calmSeedsAfter = (outcomes: readonly Outcome[]): string[] =>
  outcomes.some(({ violations }) => violations.some(needsCalmRun))
    ? [1, 2, 3].map((number) => `${number}+${calm.name}`)
    : [];
