/**
 * `node tools/shrink-zoo.mjs [--shrink-events 10000000] [--output figures.md] [text in the name]`: shrinks the pinned seed of every
 * scenario that is expected to fail, and prints a table of how small the failures became. Needs `npm run build`.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { loadScenario, shrinkFailure } from '../dist/main.js';

const { values, positionals } = parseArgs({
  options: { 'shrink-events': { type: 'string', default: '10000000' }, output: { type: 'string' } },
  allowPositionals: true,
});

const rows = [];
for (const name of readdirSync('scenarios', { recursive: true }).sort()) {
  if (!name.endsWith('.yaml') || !positionals.every((part) => name.includes(part))) continue;
  const loading = await loadScenario(`scenarios/${name}`);
  if (!loading.ok) continue;
  const { scenario, name: title } = loading.loaded;
  const [seed] = scenario.seeds;
  if (scenario.expect.verdict !== 'failed' || seed === undefined) continue;
  const budget = { events: Number(values['shrink-events']), wallMs: 600_000 };
  const { shrunk } = await shrinkFailure(loading.loaded, seed, { budget });
  const row = `| ${title} | ${shrunk === undefined ? 'not shrunk | | | | |' : cells(shrunk)}`;
  console.log(row);
  rows.push(row);
}

function cells({ check, before, after, runs, wallMs, isCutShort }) {
  const sizes = ['faults', 'operations', 'nodes'].map((what) => `${before[what]} → ${after[what]}`);
  const time = `${(wallMs / 1000).toFixed(1)} s${isCutShort ? ' (budget)' : ''}, ${runs} runs`;
  return `${[check, ...sizes, time].join(' | ')} |`;
}

if (values.output !== undefined) {
  const head = ['| scenario | check | faults | operations | servers | took |', '|---|---|---|---|---|---|'];
  writeFileSync(values.output, `${[...head, ...rows].join('\n')}\n`);
}
