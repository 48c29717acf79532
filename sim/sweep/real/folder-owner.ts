/** Remembers whose files a folder contains, so that no other server starts on them. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';

/** Programs cannot create a file with this name. */
const fileName = '~owner.json';

const FolderOwner = z.object({ protocol: z.string(), id: z.string() });
export type FolderOwner = z.infer<typeof FolderOwner>;

/** The folder belongs to another server. */
export class FolderTaken extends Error {
  override readonly name = 'FolderTaken';
  readonly owner: FolderOwner;
  constructor(owner: FolderOwner) {
    super(`the files belong to ${owner.id} of ${owner.protocol}`);
    this.owner = owner;
  }
}

/**
 * Claims a folder that has no owner yet. The caller must hold the lock of the folder.
 * @throws FolderTaken it belongs to another server
 */
export async function claimFolder(folder: string, owner: FolderOwner): Promise<void> {
  const file = join(folder, fileName);
  // There may be no file, or an incomplete one that a crash has left.
  const known = await readFile(file, 'utf8')
    .then((text) => FolderOwner.parse(JSON.parse(text)))
    .catch(() => undefined);
  if (known === undefined) await writeFile(file, JSON.stringify(owner));
  else if (known.protocol !== owner.protocol || known.id !== owner.id) throw new FolderTaken(known);
}
