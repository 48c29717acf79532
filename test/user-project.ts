/** A temporary project that has the built skerry and its test runners, as a user's would. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Vitest does not transform an installed package, but it takes a linked one for source code. */
export const linkedSkerry = String.raw`server: { deps: { external: [/\/dist\/[^/]+\.js$/] } }`;

/** Returns its folder, which is removed when the running test ends. */
export function userProject(files: Readonly<Record<string, string>>): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-project-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const all = {
    'package.json': '{ "type": "module" }',
    'vitest.config.mjs': `import { skerry } from 'skerry/vitest-plugin';
export default { plugins: [skerry()], test: { ${linkedSkerry} } };`,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/skerry'));
  for (const name of ['vitest', 'fast-check'])
    symlinkSync(realpathSync(join(root, 'node_modules', name)), join(folder, 'node_modules', name));
  return folder;
}
