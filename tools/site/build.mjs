/**
 * `npm run site`: builds the documentation site into tools/site/dist. It gathers the pages in tools/site/source, lets skerry write the
 * course, the playgrounds and the sample reports, and then runs VitePress. The report of an application needs Postgres and a C compiler.
 *
 * `SITE_BASE` is the path under which the site will be served, such as `/skerry/`. `SITE_REPOSITORY` is the repository's URL on GitHub.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'vitepress';

const site = fileURLToPath(new URL('.', import.meta.url));
const root = join(site, '../..');
const source = join(site, 'source');
/** skerry runs here. The folder is inside the site, so that the sample application finds express and pg. */
const project = join(site, 'bookings');
const published = (path) => join(source, 'public', path);

for (const folder of [source, project]) rmSync(folder, { recursive: true, force: true });
mkdirSync(project);
copyPages();
writeCommandReference();
writePlaygrounds();
writeReports();
await build(site);
rmSync(project, { recursive: true });

/** Returns what the command prints. */
function skerry(words, expectedStatus = 0) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(root, 'dist/skerry.js'), ...words], {
    cwd: project,
    encoding: 'utf8',
    // On GitHub, reports would otherwise add annotations about the sample bugs.
    env: { ...process.env, NO_COLOR: '1', GITHUB_ACTIONS: undefined, GITHUB_STEP_SUMMARY: undefined },
  });
  if (status === expectedStatus) return stdout;
  console.error(`The site could not be built, because "skerry ${words.join(' ')}" exited with ${status}:`);
  console.error(stdout + stderr);
  process.exit(1);
}

/** Pages keep their places in the repository, so that the same links work on GitHub, in the package and on the site. */
function copyPages() {
  const examples = ['examples', 'web/examples'].flatMap((folder) =>
    readdirSync(join(root, folder)).map((name) => `${folder}/${name}`),
  );
  // ARCHITECTURE.md links to the README of each source folder.
  const folders = [
    'protocols',
    'reports',
    'web',
    'test',
    ...readdirSync(join(root, 'sim')).map((name) => `sim/${name}`),
  ];
  const readmes = [...examples, ...folders]
    .map((folder) => `${folder}/README.md`)
    .filter((path) => existsSync(join(root, path)));
  for (const path of ['docs', 'web/docs', 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', ...readmes])
    cpSync(join(root, path), join(source, path), { recursive: true });
  cpSync(join(site, 'pages'), source, { recursive: true });
}

function writeCommandReference() {
  const sectionOf = (words) => {
    const help = skerry([...words, '--help']);
    const name = ['skerry', ...words].join(' ');
    const list = /^Commands:\n(.*?)\n\n/ms.exec(help)?.[1] ?? '';
    const commands = [...list.matchAll(new RegExp(`^ {2}${name} (\\w+)`, 'gm'))].map(
      ([, command]) => command,
    );
    const below = commands.map((command) => sectionOf([...words, command]));
    return [`## ${name}\n\n\`\`\`text\n${help}\`\`\`\n`, ...below].join('\n');
  };
  const intro = '# Command line\n\nThis page shows what `--help` prints for each command.\n\n';
  writeFileSync(join(source, 'commands.md'), intro + sectionOf([]));
}

function writePlaygrounds() {
  const page = readFileSync(join(source, 'playground.md'), 'utf8');
  const presets = [...page.matchAll(/\/play\/presets-([\w-]+)\.html/g)].map(([, name]) => `presets/${name}`);
  for (const name of ['raft', ...presets]) skerry(['play', name, '--site', published('play')]);
  skerry(['play', 'lessons', '--site', published('course')]);
}

function writeReports() {
  const quickStart = readFileSync(join(root, 'web/docs/quick-start.md'), 'utf8');
  for (const [, file, body] of quickStart.matchAll(/^```(?:js|sql) file=(\S+)\n(.*?)^```$/gms))
    writeFileSync(join(project, file), body);
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  // Reports point to the guides of the installed package.
  for (const docs of ['docs', 'web/docs'])
    cpSync(join(root, docs), join(project, 'node_modules/skerry', docs), { recursive: true });
  mkdirSync(published('reports'));
  skerry(['init']);
  const report = (name, words, status) => {
    const text = skerry(words, status);
    writeFileSync(join(source, `${name}.txt`), text);
    cpSync(join(project, /\.skerry\S+\.html/.exec(text)[0]), published(`reports/${name}.html`));
  };
  report('race', ['run', '--bail'], 1);
  report('lost-write', ['run', 'demo/small-quorum', '--shrink'], 0);
  skerry(['run', 'demo', '--reporter', `html:${published('reports/sweep.html')}`]);
}
