/** A folder for one server at a time. Runs use it one after the other, and only what one has changed is copied again for the next. */
import { execFileSync } from 'node:child_process';
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Image } from '../engine.ts';
import { areEqual, deduplicated } from './image-file.ts';
import { firstPid, serverAccount, temporaryFolder, writingFiles } from './temporary.ts';

/** Copies get this modification time, in seconds since 1970, so that every write shows. */
const untouchedS = 946_684_800;

const idle: Workspace[] = [];
const idleMax = 4;

export class Workspace {
  readonly folder = mkdtempSync(join(temporaryFolder(), 'server-'));
  readonly data = join(this.folder, 'data');
  readonly log = join(this.folder, 'log');
  /** The image that was copied last. */
  #image: Image = new Map();
  /** The inode of each copied file, so that a renamed file is not mistaken for the one that it has replaced. */
  readonly #inodes = new Map<string, number>();

  private constructor() {
    execFileSync('mkfifo', ['-m', '600', `${firstPid}.turns`, `${firstPid}.reports`], { cwd: this.folder });
    mkdirSync(this.data, 0o700);
    for (const path of [this.folder, this.data]) giveToServer(path);
  }

  /** A workspace with a copy of an image. */
  static take(image: Image): Workspace {
    // Images that begin with the same file are of the same kind of server, and differ in few files.
    const [firstName = ''] = image.keys();
    const used =
      idle.find((other) => other.#image === image) ??
      idle.find((other) => other.#image.has(firstName)) ??
      (idle.length < idleMax ? undefined : idle[0]);
    if (used !== undefined) idle.splice(idle.indexOf(used), 1);
    const workspace = used ?? writingFiles(() => new Workspace());
    try {
      workspace.restore(image);
    } catch (error) {
      rmSync(workspace.folder, { recursive: true, force: true });
      throw error;
    }
    return workspace;
  }

  release(): void {
    idle.push(this);
  }

  /** Makes the data equal to an image. */
  restore(image: Image): void {
    const intact = new Set<string>();
    for (const [name, isFolder] of this.entries()) {
      const path = `${this.data}/${name}`;
      const wanted = image.get(name);
      const copied = this.#untouchedContent(name);
      const isIntact = isFolder ? wanted === null : wanted && copied && areEqual(wanted, copied);
      if (isIntact) intact.add(name);
      else rmSync(path, { recursive: true, force: true });
    }
    this.#image = image;
    for (const [name, content] of image) if (!intact.has(name)) this.#copy(name, content);
  }

  /** Adds a file to the data, or replaces one, until the next `restore`. */
  write(name: string, content: string | Uint8Array): void {
    const path = `${this.data}/${name}`;
    writingFiles(() => writeFileSync(path, content, { mode: 0o600 }));
    giveToServer(path);
  }

  snapshot(): Image {
    const entries = [...this.entries()].sort(([a], [b]) => (a < b ? -1 : 1));
    const contentOf = (name: string) => this.#untouchedContent(name) ?? readFileSync(`${this.data}/${name}`);
    return deduplicated(
      new Map(entries.map(([name, isFolder]) => [name, isFolder ? null : contentOf(name)])),
    );
  }

  /** The relative paths of the data, and whether each is a folder. The caller may remove each. */
  *entries(prefix = ''): Generator<readonly [string, boolean]> {
    for (const entry of readdirSync(`${this.data}/${prefix}`, { withFileTypes: true })) {
      const name = prefix + entry.name;
      yield [name, entry.isDirectory()];
      if (entry.isDirectory() && existsSync(`${this.data}/${name}`)) yield* this.entries(`${name}/`);
    }
  }

  /** The content of a file, if it is still as it was copied. */
  #untouchedContent(name: string): Uint8Array | undefined {
    const content = this.#image.get(name);
    if (!content) return undefined;
    const stats = statSync(`${this.data}/${name}`, { throwIfNoEntry: false });
    return stats?.mtimeMs === untouchedS * 1000 && stats.ino === this.#inodes.get(name) ? content : undefined;
  }

  #copy(name: string, content: Uint8Array | null): void {
    const path = `${this.data}/${name}`;
    if (content === null) {
      writingFiles(() => mkdirSync(path, 0o700));
      giveToServer(path);
      return;
    }
    this.write(name, content);
    utimesSync(path, untouchedS, untouchedS);
    this.#inodes.set(name, statSync(path).ino);
  }
}

function giveToServer(path: string): void {
  const { uid, gid } = serverAccount();
  if (uid !== undefined) chownSync(path, uid, gid!);
}
