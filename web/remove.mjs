/**
 * Removes this plug-in from a checkout: its folder, the line that registers it, and the links and entries that only it needs.
 * `.ci/release standalone` runs it on a copy, to prove that the simulator does without. Run `npm run docs` and `npm run format` afterwards.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';

const edit = (file, change) => writeFileSync(file, change(readFileSync(file, 'utf8')));

/** Removes the keys and the list entries of a JSON file that name the plug-in, and then applies `change` to what is left. */
function editJson(file, change = () => {}) {
  const isOfPlugin = (value) => typeof value === 'string' && /^(!|\.\/)?web(\/|$)/.test(value);
  const reviver = (key, value) =>
    isOfPlugin(key) ? undefined : Array.isArray(value) ? value.filter((entry) => !isOfPlugin(entry)) : value;
  edit(file, (text) => {
    const json = JSON.parse(text, reviver);
    change(json);
    return `${JSON.stringify(json, null, 2)}\n`;
  });
}

rmSync('web', { recursive: true });
edit('sim/plugins.ts', (text) => text.replace(/^export .*web.*$/m, 'export {};'));

edit('test/transcripts/reports/commands.txt', (text) =>
  text
    .replaceAll(' try, list,', ' list,')
    .replace(/^ {2}skerry try .*\n/m, '')
    .replace(/^ +--route .*\n.*\n/m, ''),
);

editJson('package.json', ({ scripts }) => {
  delete scripts['bench:web'];
  delete scripts.verdicts;
  scripts.check = scripts.check.replace(' && tsc -p web/page/tsconfig.json', '');
});
editJson('biome.json', (json) => {
  json.overrides = json.overrides.filter(({ includes }) => includes.length > 0);
});
editJson('knip.json', (json) => {
  // Nothing imports the entry files now, but they are still what the simulator offers to plug-ins.
  json.entry.push('plugin-api/*.ts', 'reports/page/plugin.ts');
  // Some helpers are only exported for the plug-in's tests and benchmarks.
  json.entry.push('test/bench/processor-time.ts');
  json.ignoreExportsUsedInFile = true;
});
for (const file of ['tsconfig.json', 'tsconfig.check.json', 'typedoc.json']) editJson(file);

const sections = /^## (Web services and sagas|The plug-in for web services)\n.*?(?=^## )/gms;
const tableRows = /^\| \[web\]\(.*\n/gm;
const links = /\[([^\]]+)\]\((?:\.\.\/)*web\/[^)]*\)/g;
const pages = execFileSync('git', ['ls-files', '*.md', ':!web'], { encoding: 'utf8' }).trim().split('\n');
for (const page of pages)
  edit(page, (text) => text.replace(sections, '').replace(tableRows, '').replace(links, '$1'));
