/** A lecturer breaks ordinary programs by hand, on a page that `skerry play` serves. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { accessibilityProblems, browserPath, fingerprintOn, pages } from '../sweep/pages/browser.ts';
import { askForRun, Lecturer, serving } from './live-page.ts';
import { failureIn, fixture, interruptedAtOnce, scenario, workplace } from './skerry.ts';

const { folder, write, start, reported } = workplace();
const program = fileURLToPath(new URL('fixtures/fragile-store.js', import.meta.url));
const machines = { n: { run: program, count: 3, env: { PEERS: '{peers}', READS: 'local' } } };
write('cluster.yaml', JSON.stringify({ machines, workload: { type: 'kv' }, nemesis: {} }));

/** The ids of the runs of which a page has something when it asks for more. There is a new one whenever the past is run again. */
function runsOf(page: Page): Set<string> {
  const ids = new Set<string>();
  page.on('request', (request) => {
    const id = request.postDataJSON()?.known?.runId;
    if (id !== undefined) ids.add(id);
  });
  return ids;
}

describe.skipIf(browserPath === undefined)('in a browser (skipped without Chromium)', () => {
  const { open } = pages();
  async function played(...words: string[]) {
    const served = await serving(start(['play', ...words]));
    const opened = await open(served.address, { width: 1366, height: 768 });
    await fingerprintOn(opened.page);
    return { ...served, ...opened, lecturer: new Lecturer(opened.page) };
  }

  test('clicks cause a stale read, the saved scenario repeats it, and its failure opens before the fault', async () => {
    const { page, complaints, lecturer } = await played('cluster.yaml');
    const runs = runsOf(page);
    const shown = await lecturer.causeStaleRead();
    expect(shown).toMatch(/linearizable.*write of 77 had finished/s);
    expect(runs.size).toBe(1);
    expect(await accessibilityProblems(page)).toEqual([]);
    expect(complaints).toEqual([]);

    const saved = await lecturer.saved();
    expect(saved).toMatch(/by: linearizable/);
    write('saved.yaml', saved);
    expect((await reported('run', 'saved.yaml')).code).toBe(0);
    write('unexpected.yaml', saved.replace(/^expect:.*\n( .*\n)*/m, ''));
    const { report } = await reported('run', 'unexpected.yaml', '--no-shrink');
    const [read] = report.findings[0]!.violations[0]!.about.operations!.filter(({ f }) => f === 'get');
    expect(shown).toContain(`= ${read!.output} after`);
    expect(Math.abs(read!.returnUs! - (await lecturer.nowUs()))).toBeLessThan(1_000_000);

    await lecturer.send('put', await lecturer.leader(), 500);
    expect((await page.locator('.checks .violated').allInnerTexts()).join()).toMatch(
      /^(?=.*blown up)(?=.*write of 77 had finished)/s,
    );

    const failure = await played(failureIn(report));
    await failure.lecturer.move(1_000_000);
    await failure.page.reload();
    const [, faultS] = /of n\d at ([\d.]+) s/.exec(await failure.page.locator('.to-come').innerText())!;
    expect(1_000_000 * Number(faultS) - (await failure.lecturer.nowUs())).toBeCloseTo(50_000);
    await failure.page.getByRole('button', { name: 'Leave out' }).first().click();
    await failure.lecturer.move(1_000_000);
    expect(await failure.page.locator('.marks .lasting').count()).toBe(0);
  });

  test('the page survives going back, a reload, a second tab, a hang and a crash, and says when the command has ended', async () => {
    const { page, address, lecturer, child, ended } = await played('cluster.yaml', '--budget', 'event=1s');
    const runs = runsOf(page);
    const statusOf = (host: string) => page.locator(`[data-host="${host}"]`).getAttribute('class');
    await lecturer.press('n1', 'Crash');
    await lecturer.move(2_000_000);
    await lecturer.move(-1_000_000);
    expect(runs.size).toBe(1);
    await lecturer.press('n1', 'Restart');
    await lecturer.move(3_000_000);
    expect([runs.size, await statusOf('n1')]).toEqual([2, expect.stringContaining('is-up')]);

    const [fingerprint, nowUs] = [await fingerprintOn(page), await lecturer.nowUs()];
    await page.reload();
    expect(await fingerprintOn(page)).toBe(fingerprint);
    await expect.poll(() => lecturer.nowUs()).toBe(nowUs);

    const second = await open(address);
    await new Lecturer(second.page).press('n2', 'Pause');
    await lecturer.move(1_000);
    expect(await statusOf('n2')).toContain('is-up');

    const leader = await lecturer.leader();
    await lecturer.send('put', leader, 404);
    expect(await page.getByRole('alert').innerText()).toMatch(/endless loop.*fragile-store\.js:\d+/);
    expect(await page.getByRole('button', { name: 'Save as scenario' }).isDisabled()).toBe(true);
    await page.reload();
    await page.getByRole('button', { name: 'Undo', exact: true }).click();
    await lecturer.send('put', leader, 500);
    expect(await page.locator('.checks .violated').innerText()).toContain('the store has blown up');

    await page.locator(`[data-host="${leader}"] button`).click();
    await page.locator('.inspector').getByText('<img src="x" alt="written"> 500').waitFor();
    expect(await page.locator('img').count()).toBe(0);

    child.kill('SIGINT');
    expect((await ended).code).toBe(0);
    await page.getByRole('button', { name: 'Undo', exact: true }).click();
    expect(await page.getByRole('alert').innerText()).toContain('skerry play has ended');
  });

  test('a protocol that uses global timers is live, with or without its random faults', async () => {
    const source = `import { storeWith } from ${JSON.stringify(fixture('store'))};
      export const protocol = storeWith({ onGet() { setTimeout(() => {}, 1); } });`;
    write('timers.ts', source);
    const { page, complaints, lecturer } = await played(
      write('timers.yaml', scenario('./timers.ts', { nemesis: '{ every: 200ms }' })),
    );
    await lecturer.press('n1', 'Crash');
    await page.locator('[data-host="n1"].is-down').waitFor();
    await page.getByRole('switch', { name: 'Random faults' }).click();
    await expect.poll(() => lecturer.nowUs()).toBe(0);
    await lecturer.move(1_000_000);
    expect(await page.locator('.marks .lasting').count()).toBeGreaterThan(0);
    expect(complaints).toEqual([]);
  });
});

test('the command refuses a function that is no operation of the scenario', async () => {
  const { address } = await serving(start(['play', 'cluster.yaml']));
  const reply = await askForRun(address, [{ type: 'request', atUs: 1, client: 'c1', f: 'exec' }]);
  expect([reply.status, await reply.text()]).toEqual([400, 'this scenario has no operation "exec"']);
});

test('Ctrl-C ends the command even before it has begun to listen for that', async () => {
  const { code, out } = await interruptedAtOnce('play', join(folder, 'cluster.yaml'));
  expect([code, out]).toEqual([exitCodes.interrupted, '']);
});
