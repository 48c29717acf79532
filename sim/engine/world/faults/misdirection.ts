/** Misdirected writes on one machine. */
import type { Ratio } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { DamageAccount } from '../disk/damage-account.ts';
import type { DiskFaultHooks } from '../disk/disk-faults.ts';
import type { StoredFile } from '../disk/stored-file.ts';
import type { Machine } from '../machines/machine.ts';

/** A write that succeeded, but will turn out to be misdirected. */
interface StrayWrite {
  readonly name: string;
  readonly file: StoredFile;
  readonly offset: number;
  readonly oldBytes: Uint8Array;
  readonly bytes: Uint8Array;
}

/**
 * If damage may be permanent, a write goes to the wrong place at once. Otherwise it must be possible to detect it (see
 * `DamageAccount`). So the write succeeds at first, and moves to the wrong place when a later sync has made its loss
 * detectable. The wrong place is one where corruption can be detected, too.
 */
export function misdirectWrites(
  machine: Machine,
  random: RandomStream,
  odds: Ratio,
  isPermanent: boolean,
  damageAccount: DamageAccount,
  count: (happens: boolean) => void,
): DiskFaultHooks {
  let strays: StrayWrite[] = [];

  function misdirect(name: string, offset: number, bytes: Uint8Array): boolean {
    if (bytes.length === 0 || !random.chance(odds)) return false;
    const { files } = machine;
    const end = offset + bytes.length;
    if (isPermanent) {
      // The length is metadata, which the file system updates as if the write had succeeded.
      if (end > files.size(name)) files.truncate(name, end);
      writeElsewhere(name, offset, bytes);
      return true;
    }
    const oldBytes = new Uint8Array(bytes.length);
    oldBytes.set(files.read(name, offset, bytes.length));
    files.write(name, offset, bytes);
    strays.push({ name, file: files.file(name)!, offset, oldBytes, bytes: bytes.slice() });
    return true;
  }

  function afterSync(): void {
    if (strays.length === 0) return;
    strays = strays.filter((stray) => {
      const { name, file, offset, oldBytes, bytes } = stray;
      const isUnchanged = machine.files.file(name) === file && contains(file, offset, bytes);
      if (!isUnchanged) return false;
      if (offset + bytes.length > file.detectableBefore) return true;
      file.corrupt(offset, oldBytes, false);
      writeElsewhere(name, offset, bytes);
      return false;
    });
  }

  function writeElsewhere(name: string, offset: number, bytes: Uint8Array): void {
    const { files, id } = machine;
    count(true);
    damageAccount.misdirected(id, bytes.length);
    const source = files.file(name);
    const names = [name, ...files.list('').filter((other) => other !== name)];
    const victim = files.file(random.pick(names))!;
    const length = isPermanent ? victim.current.length : victim.detectableBefore;
    if (length === 0) return;
    const at = random.below(length);
    const written = bytes.subarray(0, length - at);
    // If the two places overlap, the bytes are lost, as if they had gone to an unused part of the disk.
    const overlaps = victim === source && at < offset + bytes.length && offset < at + written.length;
    if (!overlaps) victim.corrupt(at, written, isPermanent);
  }

  return { misdirect, afterSync };
}

function contains(file: StoredFile, offset: number, bytes: Uint8Array): boolean {
  const found = file.current.read(offset, bytes.length);
  return found.length === bytes.length && found.every((byte, index) => byte === bytes[index]);
}
