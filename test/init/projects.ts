import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** Calls `read` in a temporary project with these files. */
export async function inProject<Result>(
  files: Readonly<Record<string, string>>,
  read: () => Result,
): Promise<Result> {
  const [before, root] = [process.cwd(), mkdtempSync(join(tmpdir(), 'skerry-project-'))];
  // The two folders above a project may be its workspace.
  const folder = join(root, 'projects', 'shop');
  try {
    for (const [file, text] of Object.entries({ 'package.json': '{}', ...files })) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    process.chdir(folder);
    return await read();
  } finally {
    process.chdir(before);
    rmSync(root, { recursive: true });
  }
}
