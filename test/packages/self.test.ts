/** Published packages and a real database as their own model. */
import { describe, expect, test } from 'vitest';
import { check, type ScenarioValue } from '../../sim/main.ts';
import { hasServers, withoutServers } from '../services/servers.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const scenario = (name: string): ScenarioValue => ({ extends: inPackages(`seats/${name}.yaml`) });

describe.runIf(hasPackages)(`model: self (${withoutPackages})`, { timeout: 300_000 }, () => {
  test('raises no alarm on json-server', async () => {
    expect((await check(scenario('json-server'), { seeds: 5 })).verdict).toBe('passed');
  });

  describe.runIf(hasServers)(`with Postgres (${withoutServers})`, () => {
    test('shows the statements of a double booking side by side, with their lines', async () => {
      const { text } = await check(scenario('unlocked'), { seeds: 50, bail: true, shrink: false });
      expect(text).toMatch(/api on db#\d +│ api on db#\d/);
      expect(text).toContain('api.js:14');
    });

    test('accepts serialization failures, and the ids that they skip', async () => {
      expect((await check(scenario('serializable'), { seeds: 6 })).verdict).toBe('passed');
    });
  });
});
