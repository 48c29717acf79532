/** Node's cache of compiled modules, which exists since Node 22.1. */
import module from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { privateFolder } from './private-folder.ts';

const { enableCompileCache } = module as { enableCompileCache?(folder: string): void };

/** Speeds up whatever this thread imports from here on. Workers do not inherit the setting. */
export function useCompileCache(): void {
  if (enableCompileCache === undefined) return;
  // Node's own default is a folder that any account can create.
  const folder = privateFolder(join(tmpdir(), `skerry-compiled-${process.getuid?.() ?? 'all'}`));
  if (folder !== undefined) enableCompileCache(folder);
}
