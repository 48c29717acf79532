/**
 * Commands load only what they need, so that they start quickly. What `skerry check` loads must import from the files that
 * define things: `main.ts` and `index.ts` would load the whole simulator.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { main, workplace } from './skerry.ts';

const { folder, write } = workplace('built');

interface Loaded {
  /** Characters of JavaScript outside Node itself and packages. */
  readonly size: number;
  /** Where that code comes from: `sim/check`, `protocols/raft`, `node_modules/zod`. */
  readonly folders: ReadonlySet<string>;
}

interface Coverage {
  readonly result: readonly {
    readonly url: string;
    readonly functions: readonly { readonly ranges: readonly { readonly endOffset: number }[] }[];
  }[];
}

/** What a command loads, from V8's list of the scripts that it has compiled. */
function loadedBy(...words: readonly string[]): Loaded {
  const report = mkdtempSync(join(folder, 'coverage-'));
  const env = { ...process.env, NODE_V8_COVERAGE: report };
  expect(spawnSync(process.execPath, [main, ...words], { cwd: folder, env }).status).toBe(0);
  let size = 0;
  const folders = new Set<string>();
  for (const file of readdirSync(report)) {
    const { result }: Coverage = JSON.parse(readFileSync(join(report, file), 'utf8'));
    for (const { url, functions } of result.filter(({ url }) => url.startsWith('file:'))) {
      if (url.includes('/node_modules/')) {
        folders.add(url.slice(url.lastIndexOf('node_modules/')).split('/', 2).join('/'));
        continue;
      }
      size += Math.max(...functions.flatMap(({ ranges }) => ranges.map(({ endOffset }) => endOffset)));
      const { sources }: { sources: readonly string[] } = JSON.parse(
        readFileSync(new URL(`${url}.map`), 'utf8'),
      );
      for (const source of sources)
        folders.add(
          source
            .split('/')
            .slice(1, /\/sim\/(engine|programs)\//.test(source) ? 4 : 3)
            .join('/'),
        );
    }
  }
  return { size, folders };
}

test('skerry --version loads almost nothing', () => {
  const { size, folders } = loadedBy('--version');
  expect(folders).not.toContain('node_modules/yargs');
  expect(size).toBeGreaterThan(1_000);
  expect(size).toBeLessThan(10_000);
});

test('skerry check loads the checkers, but neither the simulator nor protocols, nor their packages', () => {
  write('history.jsonl', '{"process":0,"f":"put","key":"x","value":1,"call":10,"return":20}\n');
  const { size, folders } = loadedBy('check', 'history.jsonl', '--model', 'kv');
  expect(size).toBeLessThan(680_000);
  expect(folders).toContain('sim/check');
  const superfluous =
    /^(protocols|scenarios|node_modules\/(zod|yaml|esbuild)|sim\/(engine\/(kernel|world)|programs\/(?!secrets)))/;
  expect([...folders].filter((name) => superfluous.test(name))).toEqual([]);
});
