/** The five recipes of docs/guides/teaching.md, performed with the mouse on a small projector. */
import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { playgroundOf } from '../../../sim/sweep/load/playground.ts';
import { root } from '../../determinism/runs.ts';
import { isRelease } from '../../release.ts';
import { accessibilityProblems, browserPath, fingerprintOn, pages, playgroundText } from './browser.ts';

const guide = readFileSync(`${root}docs/guides/teaching.md`, 'utf8');
const screen = { width: 1366, height: 768 };
const actionsMax = 6;
const stepsMax = 500;

class Lecturer {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** The machines whose descriptions contain a text. */
  saying(text: string, host?: string): Locator {
    return this.page.locator(host === undefined ? '.machine' : `[data-host=${host}]`, { hasText: text });
  }

  alarm(anomaly: string): Locator {
    return this.page.locator('.alarm', { hasText: anomaly });
  }

  /** Steps through the run, so that nothing depends on the speed of this computer. */
  async playUntil(sight: Locator): Promise<void> {
    for (let steps = 0; steps < stepsMax && (await sight.count()) === 0; steps += 1)
      await this.page.keyboard.press('ArrowRight');
    await this.sees(sight.first());
  }

  /** Without scrolling. */
  async sees(sight: Locator): Promise<void> {
    const { y, height } = (await sight.boundingBox({ timeout: 5_000 }))!;
    expect(y + height + Number(await this.page.evaluate('scrollY'))).toBeLessThan(screen.height);
  }

  /** Selects a machine, which must leave the checks and the latest events in sight. */
  async select(host: string): Promise<void> {
    await this.page.locator(`[data-host=${host}] button`).click();
    await this.sees(this.page.locator('.checks'));
    await this.sees(this.page.locator('.story'));
  }

  /** Presses a button that changes the run, and waits for the new run. */
  async press(name: string): Promise<void> {
    const actions = this.page.locator('.by-hand li');
    const count = await actions.count();
    const button = this.page.getByRole('button', { name, exact: true });
    await this.sees(button);
    await button.click();
    await actions.nth(count).waitFor();
    await fingerprintOn(this.page);
  }

  async actOn(host: string, name: string): Promise<void> {
    await this.select(host);
    await this.press(name);
  }

  async ask(client: string, label: string, result: string): Promise<void> {
    await this.select(client);
    await this.page.getByLabel('Operation', { exact: true }).selectOption({ label });
    await this.press('Send');
    await this.playUntil(this.saying('…', client));
    await this.playUntil(this.saying(result, client));
  }
}

/** By the arguments of `skerry play`. */
const recipes: Readonly<Record<string, (lecturer: Lecturer) => Promise<void>>> = {
  async 'locks/redlock'(lecturer) {
    await lecturer.playUntil(lecturer.saying('write a = 1 ✓'));
    await lecturer.actOn('c1', 'Pause');
    await lecturer.ask('c2', 'lock', 'lock a ✓');
    await lecturer.ask('c2', 'write', 'write a = 5 ✓');
    await lecturer.actOn('c1', 'Resume');
    await lecturer.playUntil(lecturer.alarm('Write by a former holder'));
    await lecturer.sees(lecturer.saying('a = 2', 'r1'));
  },

  async 'replication/leaderless --set options.readReplicas=1'(lecturer) {
    await lecturer.playUntil(lecturer.saying('write x = 1 ✓'));
    await lecturer.actOn('n2', 'Cut off from servers');
    await lecturer.ask('c1', 'write', 'write x = 2 ✓');
    await lecturer.ask('c2', 'read', '✕ read x → 1');
    await lecturer.sees(lecturer.alarm('Stale read'));
  },

  async raft(lecturer) {
    const hostOf = async (role: string) => (await lecturer.saying(role).first().getAttribute('data-host'))!;
    await lecturer.sees(lecturer.saying('leader'));
    await lecturer.playUntil(lecturer.saying('write x = 1 ✓'));
    await lecturer.actOn(await hostOf('leader'), 'Crash');
    for (let count = 0; count < 3; count += 1) await lecturer.actOn(await hostOf('follower'), 'Time out now');
    expect(await lecturer.saying('candidate · term 2').count()).toBe(3);
    await lecturer.playUntil(lecturer.page.locator('.leads, .machine:has-text("term 3")'));
    expect(await lecturer.saying('leader').count()).toBe(0);
  },

  async 'transactions/two-phase-commit'(lecturer) {
    await lecturer.playUntil(lecturer.saying('✓', 'c1'));
    await lecturer.sees(lecturer.saying('decides', 't1'));
    await lecturer.page.getByLabel('amount').fill('25');
    await lecturer.press('Send');
    await lecturer.playUntil(lecturer.saying('collecting votes'));
    await lecturer.actOn('t1', 'Crash');
    await lecturer.playUntil(lecturer.alarm('Blocked transaction'));
    await lecturer.sees(lecturer.saying('25 reserved', 'p1'));
    expect(await lecturer.saying('voted yes').count()).toBe(2);
  },

  async 'zoo/cache-fills-stale'(lecturer) {
    await lecturer.playUntil(lecturer.saying('write x = 2 ✓'));
    await lecturer.ask('c1', 'read', 'read x → 2');
    await lecturer.page.getByRole('button', { name: /^c1→.*fill/ }).click();
    await lecturer.press('Delay 200 ms');
    await lecturer.ask('c2', 'write', 'write x = 3 ✓');
    await lecturer.playUntil(lecturer.page.locator('.caches', { hasText: 'x = 2' }));
    await lecturer.ask('c1', 'read', 'read x → 2');
    await lecturer.sees(lecturer.saying('2 hits 2 misses'));
    await lecturer.sees(lecturer.alarm('Stale read'));
  },
};

describe.skipIf(browserPath === undefined)(
  'in a browser (skipped without Chromium)',
  { timeout: 120_000 },
  () => {
    const { save, open } = pages();

    // `cluster.slow.test.ts` and `test/cli/play-live.slow.test.ts` pause machines, cut links, delay messages and split a vote, too.
    const chosen = Object.entries(recipes).filter(([words]) => isRelease || words.startsWith('transactions'));

    test.each(chosen)('a lecturer shows the classic failure of %s', async (words, perform) => {
      expect(guide).toContain(`| \`${words}\` |`);
      const [protocol = '', ...set] = words.split(' --set ');
      const loading = await playgroundOf(protocol, set);
      if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
      const text = await playgroundText(loading.loaded, '1');
      const { page, complaints } = await open(save(text), { ...screen, isStill: true });
      await fingerprintOn(page);
      await perform(new Lecturer(page));
      expect(await page.locator('.by-hand li').count()).toBeLessThanOrEqual(actionsMax);
      expect(await accessibilityProblems(page)).toEqual([]);
      expect(complaints).toEqual([]);
    });
  },
);
