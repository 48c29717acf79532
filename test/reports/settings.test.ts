/** The settings that a failure needs are named in words. */
import { expect, test } from 'vitest';
import { drawnSettingTexts, neededSettingTexts } from '../../reports/words/settings.ts';
import type { NeededSetting } from '../../sim/engine/index.ts';
import { unusualSettings } from '../../sim/engine/search/shrink/needed-settings.ts';
import { loadedNamed } from '../determinism/runs.ts';

const clocks = [
  { host: 'c1', skewUs: 40_000, driftPpm: 200, wasRead: true },
  { host: 'c2', skewUs: -51_035, driftPpm: -48_000, wasRead: true },
  { host: 'n1', skewUs: 99_000, driftPpm: 0, wasRead: false },
];
const counterexample = { check: 'wrong', steps: [], clocks };

test.each<[NeededSetting, string]>([
  [
    { type: 'skew', path: 'clocks.skew' },
    "c2's clock was 91 ms behind c1's; without clock skew (clocks.skew), the check passes",
  ],
  [
    { type: 'drift', path: 'clocks.drift' },
    "c2's clock ran 4.8% slow and c1's 200 ppm fast; without clock drift",
  ],
  [
    { type: 'loss', path: 'network.loss', odds: [1, 20] },
    'the network lost 5% of all messages; without message loss',
  ],
  [
    { type: 'slow sync', path: 'disk.sync', eachUs: 20_000 },
    'each sync to disk took 20 ms; without slow syncs',
  ],
  [{ type: 'slow sync', path: 'disk.sync' }, 'some syncs to disk were slow; without slow syncs'],
  [
    { type: 'option', path: 'options.ttl', kind: 'duration', value: 300, default: 1000 },
    'the option ttl was 300 ms (default: 1 s); with the default, the check passes',
  ],
])('%j', (setting, text) => {
  const finding = {
    counterexample,
    shrunk: { neededSettings: [setting] },
    settings: [{ path: setting.path, value: '1' }],
  };
  expect(neededSettingTexts(finding)).toEqual([expect.stringContaining(text)]);
  expect(drawnSettingTexts(finding)).toEqual([]);
});

test('wrong clocks are named if the run was not shrunk, but not if shrinking has found no need for them', () => {
  expect(neededSettingTexts({ counterexample })[0]).toBe("c2's clock was 91 ms behind c1's");
  expect(neededSettingTexts({ counterexample, shrunk: {} })).toEqual([]);
});

test('shrinking tries each setting that differs from a calm run with the defaults', async () => {
  const { scenario } = await loadedNamed('presets/redlock-pause');
  const unusual = {
    ...scenario,
    options: { ttl: 300, retries: 3 },
    network: { ...scenario.network, loss: [1, 20] },
    clocks: { skewUs: 0, driftPpm: 500 },
    disk: { ...scenario.disk, sync: { dist: 'constant', valueUs: 20_000 } },
  } as const;
  const table = {
    ttl: { type: 'duration', default: 1000, about: '' },
    retries: { type: 'integer', default: 3, about: '' },
  } as const;
  const tried = [...unusualSettings(unusual, table)];
  expect(tried.map(([{ path }]) => path)).toEqual([
    'clocks.drift',
    'network.loss',
    'disk.sync',
    'options.ttl',
  ]);
  for (const [, without] of tried) expect([...unusualSettings(without, table)]).toHaveLength(3);
});
