// Generates a client for each installed version of Prisma, in generated/. It needs neither a network nor a database.
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const pathOf = (path) => fileURLToPath(new URL(path, import.meta.url));

// Prisma would check for updates, and download the native engine for migrations, which it does not use here.
const env = { ...process.env, CHECKPOINT_DISABLE: '1', PRISMA_SCHEMA_ENGINE_BINARY: process.execPath };

for (const [cli, runtime] of [
  ['prisma', '@prisma/client'],
  ['prisma-7.8', 'prisma-client-7.8'],
]) {
  const folder = pathOf(`generated/${cli}`);
  rmSync(folder, { recursive: true, force: true });
  cpSync(pathOf('schema.prisma'), `${folder}/schema.prisma`);
  const program = pathOf(`../node_modules/${cli}/build/index.js`);
  execFileSync(process.execPath, [program, 'generate', '--no-hints'], { cwd: folder, env, stdio: 'inherit' });

  // The client must import its own version of the runtime, which may be installed under an alias.
  for (const name of readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.ts'))) {
    const file = `${folder}/${name}`;
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('@prisma/client/', `${runtime}/`));
  }
}
