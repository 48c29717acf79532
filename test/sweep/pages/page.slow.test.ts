/** The HTML page in a browser. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { diagramOfSteps } from '../../../reports/diagram.ts';
import type { CheckReport, Result } from '../../../reports/index.ts';
import type { PageData, PageRun } from '../../../reports/page/data.ts';
import { headlineOf } from '../../../reports/words/anomalies/violation.ts';
import { isImplied } from '../../../reports/words/slice.ts';
import {
  buildFinding,
  historyOf,
  judgeSweep,
  kv,
  linearizable,
  type Outcome,
  simulate,
} from '../../../sim/engine/index.ts';
import { systemName } from '../../../sim/engine/scenario/machines/spec.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { findingPage, historyPage, sweepPage } from '../../../sim/sweep/pages/page.ts';
import { bundleSimulator, pageText } from '../../../sim/sweep/pages/page-simulator.ts';
import { fixture, scenario as scenarioText } from '../../cli/skerry.ts';
import { loadedNamed } from '../../determinism/runs.ts';
import { loadScenario } from '../../load.ts';
import { forRelease } from '../../release.ts';
import { failingRun } from '../../zoo/pins.ts';
import { accessibilityProblems, browserPath, fingerprintOn, pages, playgroundText } from './browser.ts';

const loaded = await loadedNamed('presets/redlock-pause');
const { scenario } = loaded;
const outcome = await failingRun(loaded);
const finding = { ...buildFinding(scenario, outcome, loaded.catalogue), replay: 'skerry replay it' };
const text = await findingPage(loaded, finding);

/** The data of that page. */
function embedded(page = text): PageRun {
  const [, data = ''] = /id="data">([^<]*)</.exec(page) ?? [];
  return JSON.parse(gunzipSync(Buffer.from(data, 'base64')).toString()).runs[0];
}

/** Fields whose values are names that the program knows. */
const structural = new Set([
  'type',
  'stage',
  'kind',
  'shape',
  'why',
  'dist',
  'storage',
  'verdict',
  'role',
  'name',
]);

const views = ['counterexample', 'events', 'operations', 'time', 'cluster', 'scenario'];

const folder = mkdtempSync(join(tmpdir(), 'skerry-page-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('it fits into 850 kB without its data', async () => {
  for (const protocol of ['raft', 'locks/redlock', 'transactions/order', 'replication/leaderless']) {
    expect(pageText({}, await bundleSimulator([protocol])).length).toBeLessThan(850_000);
  }
});

test('the page of a long run leaves out what it can simulate again', async () => {
  const { record } = outcome;
  const trace = Array.from({ length: Math.ceil(21_000 / record!.trace.length) }, () => record!.trace).flat();
  const run = { ...finding.run!, outcome: { ...outcome, record: { ...record!, trace } } };
  const hasContents = (pageRun: PageRun) => pageRun.run!.trace.some((event) => 'body' in event);
  expect(hasContents(embedded())).toBe(true);
  const long = embedded(await findingPage(loaded, { ...finding, run }));
  expect([long.isSlim, hasContents(long)]).toEqual([true, false]);
});

/** A scenario whose protocol calls `Math.random`. */
async function withGlobals() {
  const source = `import { storeWith } from ${JSON.stringify(fixture('store'))};
    const { random } = Math;
    export const protocol = storeWith({ onGet() { try { random(); } catch {} } });`;
  writeFileSync(join(folder, 'globals.ts'), source);
  writeFileSync(join(folder, 'globals.yaml'), scenarioText('./globals.ts'));
  const loading = await loadScenario(join(folder, 'globals.yaml'));
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  return loading.loaded;
}

test('a run that has used the globals is shown as a recording', async () => {
  const custom = await withGlobals();
  const run = await runGuarded(custom.scenario, '3', custom.catalogue, { record: 'full' });
  const recorded = { ...buildFinding(custom.scenario, run, custom.catalogue), replay: '' };
  const playground = await playgroundText(custom, '3', recorded);
  for (const page of [playground, await findingPage(custom, recorded)]) {
    expect(page).toMatch(/id="simulator"[^>]*><\//);
    expect(embedded(page).run!.fingerprint).toBe(run.fingerprint);
  }
});

describe.skipIf(browserPath === undefined)('in a browser (skipped without Chromium)', () => {
  const { save, open } = pages();
  const address = save(text);

  test('the first screen states the guarantee, what happened, and how to repeat it', async () => {
    const { page, complaints } = await open(address);
    const shown = await page.locator('main').innerText();
    expect(shown).toContain(finding.counterexample!.guarantee);
    expect(shown).toContain(headlineOf(outcome.violations[0]!).sentence);
    expect(shown).toContain('skerry replay it');
    expect(complaints).toEqual([]);
  });

  test('it has the steps that the terminal shows, and can widen them', async () => {
    const { page } = await open(address);
    const { steps, widerSteps = [] } = finding.counterexample!;
    const told = (some: typeof steps) =>
      some.filter((step) => step.type !== 'exchange' || !isImplied(step)).length;
    expect(await page.locator('.board li p').count()).toBe(told(steps));
    await page.getByRole('button', { name: 'Show more' }).click();
    await expect.poll(() => page.locator('.board li p').count()).toBe(told(widerSteps));
  });

  test('settings that the seed has changed are named', async () => {
    const settings = [{ path: 'network.loss', value: '5%', changes: {} }];
    const { page } = await open(save(await findingPage(loaded, { ...finding, settings })));
    expect(await page.locator('main').innerText()).toContain('network.loss 5%');
  });

  test('a request to a machine that is down is drawn as lost', async () => {
    const loaded = await loadedNamed('faults/kill-lose-unsynced');
    const findingOf = (run: Outcome) => ({
      ...buildFinding(loaded.scenario, run, loaded.catalogue),
      replay: '',
    });
    const run = await failingRun(loaded, (variant) => {
      const { arrows } = diagramOfSteps(variant.record!, findingOf(variant).counterexample!);
      return arrows.some(({ lost }) => lost === 'killed');
    });
    const { page } = await open(save(await findingPage(loaded, findingOf(run))));
    expect(await page.locator('.drawing .arrow.lost').count()).toBeGreaterThan(0);
  });

  test('keys step through the events, and the address names the chosen one', async () => {
    const { page } = await open(address, { at: '1/events/40' });
    const chosen = page.locator('[aria-selected=true]');
    // The filters may hide the event of the address, and keys skip hidden events.
    expect(await chosen.getAttribute('id')).toBe('event-40');
    await page.keyboard.press('j');
    await expect.poll(() => chosen.getAttribute('id')).not.toBe('event-40');
    const first = await chosen.getAttribute('id');
    await page.keyboard.press('j');
    await expect.poll(() => chosen.getAttribute('id')).not.toBe(first);
    const seq = Number((await chosen.getAttribute('id'))!.split('-')[1]);
    expect(page.url()).toMatch(new RegExp(`#1/events/${seq}$`));
    await page.keyboard.press('k');
    await expect.poll(() => chosen.getAttribute('id')).toBe(first);
    await page.keyboard.press('v');
    const violated = `${(outcome.violations[0]!.atUs! / 1_000_000).toFixed(3)} s`;
    await expect.poll(() => page.locator('.details .faint').first().innerText()).toContain(violated);
  });

  test('filters leave only matching events', async () => {
    const { page } = await open(address, { at: '1/events' });
    for (const name of ['Messages', 'Log', 'Operations'])
      await page.getByRole('checkbox', { name }).uncheck();
    const faults = outcome.record!.trace.filter(({ type }) =>
      ['fault', 'heal', 'recovery', 'kill', 'boot', 'halt', 'pause', 'resume', 'disk error'].includes(type),
    );
    await expect.poll(() => page.locator('output').innerText()).toBe(`${faults.length} events`);
    await page.getByLabel('Search').fill('paused');
    const paused = faults.filter(
      ({ type, host }) => type === 'pause' || (type === 'fault' && host === undefined),
    );
    await expect.poll(() => page.locator('output').innerText()).toBe(`${paused.length} events`);
  });

  test('the facts that machines report are among the events', async () => {
    const { seq } = outcome.record!.trace.find(
      (event) => event.type === 'fact' && event.fact.type === 'accepted',
    )!;
    const { page } = await open(address, { at: `1/events/${seq}` });
    const chosen = page.locator('[aria-selected=true]');
    expect(await chosen.getAttribute('id')).toBe(`event-${seq}`);
    expect(await chosen.innerText()).toContain('accepted');
  });

  test('an event shows what its message contains', async () => {
    const { seq } = outcome.record!.trace.find((event) => event.type === 'deliver' && event.role === 'call')!;
    const { page } = await open(address, { at: `1/events/${seq}` });
    expect(await page.locator('.contents').innerText()).toContain('"a"');
  });

  test('an event highlights its causal past and future', async () => {
    const { page } = await open(address, { at: '1/events/40' });
    expect(await page.locator('.event.unrelated').count()).toBe(0);
    await page.keyboard.press('p');
    await expect.poll(() => page.locator('.event.unrelated').count()).toBeGreaterThan(0);
    expect(await page.locator('.event[aria-selected=true].unrelated').count()).toBe(0);
  });

  test('a fault that the failure needs can be left out with one click', async () => {
    const necessity = scenario.faults.map((line) => ({ line, isNeeded: true }));
    const size = { faults: 1, operations: 5, nodes: 6, clients: 2, virtualUs: 2_409_000 };
    const shrunk = {
      before: size,
      after: size,
      runs: 1,
      wallMs: 1,
      passes: [],
      isCutShort: false,
      ranOutOfTime: false,
      necessity,
    };
    const simulator = await bundleSimulator([
      systemName(scenario.machines),
      scenario.workload.type,
      'fencing',
    ]);
    const data: PageData = { version: '1', runs: [{ ...embedded(), shrunk }] };
    const { page } = await open(save(pageText(data, simulator)));
    await page.getByRole('button', { name: 'Try it' }).click();
    expect(await fingerprintOn(page)).not.toBe(outcome.fingerprint);
    await page.getByRole('link', { name: 'What happened' }).click();
    await page.locator('.verdict.passed').waitFor();
  });

  test("it simulates users' protocols", async () => {
    const file = join(folder, 'own.yaml');
    writeFileSync(file, scenarioText(fixture('sound')));
    const loading = await loadScenario(file);
    if (!loading.ok) throw new Error('the scenario was not loaded');
    const custom = loading.loaded;
    const run = await simulate(custom.scenario, '3', custom.catalogue, await makePump(), { record: 'full' });
    const { page, complaints } = await open(save(await playgroundText(custom, '3', finding)));
    expect(await fingerprintOn(page)).toBe(run.fingerprint);
    expect(complaints).toEqual([]);
  });

  test('it refuses to simulate a protocol that uses the globals, even if that catches the error', async () => {
    const { page } = await open(save(await playgroundText(await withGlobals(), '3', finding)));
    await page.getByText('Math.random').waitFor();
  });

  test('it says why a protocol cannot run in a browser', async () => {
    const file = join(folder, 'hashes.ts');
    writeFileSync(file, `import { createHash } from 'node:crypto';\nexport const protocol = createHash;\n`);
    const simulator = await bundleSimulator([], new Map([['./hashes.ts', file]]));
    expect(simulator).toMatchObject({ whyNotRunnable: expect.stringContaining('node:crypto') });
    const data: PageData = { version: '1', runs: [embedded()], ...simulator };
    const { page } = await open(save(pageText(data, simulator)), { at: '1/cluster' });
    expect(await page.locator('main').innerText()).toContain('node:crypto');
    await page.getByRole('link', { name: 'Every event' }).click();
    await page.locator('[aria-selected=true]').waitFor();
  });

  test.each([
    [1280, false],
    // `cluster.slow.test.ts` checks a narrow, dark page, too.
    ...forRelease<[number, boolean]>([390, true]),
  ])('no view has accessibility problems (%i pixels wide, dark: %s)', async (width, isDark) => {
    for (const view of views) {
      const { page } = await open(address, { at: `1/${view}`, width, isDark, isStill: true });
      if (view === 'cluster') await fingerprintOn(page);
      const problems = await accessibilityProblems(page);
      expect({ view, problems }).toEqual({ view, problems: [] });
      await page.close();
    }
  });

  test('the page of a sweep shows every seed, and leads to its failures', async () => {
    const held = {
      ...buildFinding(scenario, outcome, loaded.catalogue).outcome,
      seed: '2',
      verdict: 'passed' as const,
    };
    const outcomes = [finding.outcome, { ...held, violations: [] }];
    const result: Result = {
      sweep: {
        scenario: loaded.name,
        file: loaded.file,
        outcomes,
        ...judgeSweep({ ...loaded, scenario }, outcomes),
        verdict: 'failed',
        knownBugs: [{ protocol: 'mine', about: 'It forgets.' }],
      },
      scenario: { ...scenario, expect: { verdict: 'passed' } },
      wallMs: 1,
      seedsAsked: 2,
      findings: [finding],
      nondeterministic: [],
    };
    const { page, complaints } = await open(save(await sweepPage([{ loaded, result }])));
    expect(await page.locator('.caveat').innerText()).toBe('mine is wrong by design: It forgets.');
    expect(await page.locator('.seeds li').count()).toBe(2);
    expect(await page.locator('.sweep tbody tr').count()).toBe(Object.keys(result.sweep.metrics).length);
    await page.setViewportSize({ width: 400, height: 800 });
    await page.locator('.sweep summary').last().click();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(400);
    await page.locator('.seeds a').click();
    await page.locator('.board').waitFor();
    expect(await page.locator('main').innerText()).toContain(headlineOf(outcome.violations[0]!).sentence);
    expect(complaints).toEqual([]);
  });

  test('the page of a recorded history marks the operation that does not fit', async () => {
    const history = historyOf([
      { process: 0, type: 'invoke', f: 'put', key: 'x', value: 1 },
      { process: 0, type: 'ok', f: 'put', key: 'x' },
      { process: 1, type: 'invoke', f: 'get', key: 'x' },
      { process: 1, type: 'ok', f: 'get', key: 'x', value: 2 },
    ]);
    const verdict = linearizable(history, kv);
    if (verdict.verdict !== 'failed') throw new Error('the history is not linearizable');
    const report: CheckReport = {
      version: '1',
      file: 'h.jsonl',
      format: undefined,
      isFormatDetected: false,
      model: 'kv',
      verdict: 'failed',
      violations: verdict.violations.map((violation) => ({ ...violation, witnesses: [] })),
      violationCount: 1,
      operations: 2,
      engines: [],
      skipped: new Map(),
      readMs: 0,
      judgeMs: 0,
      wallMs: 0,
    };
    const { page, complaints } = await open(save(historyPage(report)));
    expect(await page.locator('.bar').count()).toBeGreaterThan(0);
    expect(await page.locator('.bar.unplaced').count()).toBe(1);
    expect(complaints).toEqual([]);
    await page.setViewportSize({ width: 400, height: 800 });
    await page.locator('.bars.above').waitFor();
    const cut = page
      .locator('.bars li')
      .evaluateAll((names) => names.filter((name) => name.scrollWidth > name.clientWidth).length);
    expect(await cut).toBe(0);
  });

  test('nothing in a trace is markup', async () => {
    const hostile =
      '<img src=x onerror="document.title=\'hacked\'"></script><script>document.title="hacked"</script>';
    const run = JSON.parse(
      JSON.stringify(embedded(), (key, value) =>
        typeof value === 'string' && !structural.has(key) ? `${value}${hostile}` : value,
      ),
    );
    const data = { version: hostile, runs: [{ ...run, file: hostile }] };
    const dangerous = save(pageText(data, { whyNotRunnable: '' }));
    for (const view of views) {
      const { page } = await open(dangerous, { at: `1/${view}` });
      expect(await page.title()).not.toBe('hacked');
      expect(await page.locator('main img, main script').count()).toBe(0);
      await page.close();
    }
  });

  test('100,000 events open in less than two seconds', async () => {
    const run = embedded();
    const { trace } = run.run!;
    const last = trace.at(-1)!;
    const long = Array.from({ length: Math.ceil(100_000 / trace.length) }, (_, round) =>
      trace.map((event) => ({
        ...event,
        seq: event.seq + round * trace.length,
        event: event.event + round * (last.event + 1),
        cause: event.cause < 0 ? -1 : event.cause + round * (last.event + 1),
        atUs: event.atUs + round * last.atUs,
      })),
    ).flat();
    const data = { version: '1', runs: [{ ...run, events: 3_000_000, run: { ...run.run, trace: long } }] };
    const big = save(pageText(data, { whyNotRunnable: '' }));
    const { page } = await open(big, { at: '1/events' });
    // Time on the processor, because other tests may run at the same time.
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.reload();
    await page.locator('[aria-selected=true]').waitFor();
    const { metrics } = await session.send('Performance.getMetrics');
    const cpuSeconds = metrics.find(({ name }) => name === 'TaskDuration')!.value;
    expect(cpuSeconds).toBeGreaterThan(0.05);
    expect(cpuSeconds).toBeLessThan(2);
    expect(await page.locator('main').innerText()).toContain('3,000,000 events');
    await page.keyboard.press('End');
    await expect
      .poll(() => page.locator('.details .faint').first().innerText())
      .toContain(`of ${long.length}`);
  });
});
