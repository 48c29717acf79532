/** An instance of inotify(7). */
import { fail } from '../abi/errors.ts';
import { POLLIN } from '../abi/flags.ts';
import { cString, ints, noBytes, struct } from '../abi/structs.ts';
import { Inbox } from './inbox.ts';
import { OpenFile } from './open-file.ts';

export const [IN_MODIFY, IN_ATTRIB, IN_CLOSE_WRITE, IN_MOVED_FROM, IN_MOVED_TO] = [2, 4, 8, 0x40, 0x80];
export const [IN_CREATE, IN_DELETE, IN_DELETE_SELF, IN_MOVE_SELF, IN_ISDIR] = [
  0x100,
  0x200,
  0x400,
  0x800,
  1 << 30,
];
const [IN_ALL_EVENTS, IN_IGNORED, IN_MASK_CREATE, IN_MASK_ADD, IN_ONESHOT] = [
  0xfff,
  0x8000,
  1 << 28,
  1 << 29,
  1 << 31,
];

export class Inotify extends OpenFile {
  /** By inode, or by the path of something that is not on the disk, and so never changes. */
  readonly #watches = new Map<object | string, { readonly id: number; readonly mask: number }>();
  readonly #events = new Inbox();
  #lastEvent: Buffer = noBytes;
  #lastId = 0;

  get name(): string {
    return 'anon_inode:inotify';
  }

  override get unreadBytes(): number {
    return this.#events.length;
  }

  /** Returns the id of the watch. */
  watch(subject: object | string, mask: number): number {
    const old = this.#watches.get(subject);
    if (old !== undefined && mask & IN_MASK_CREATE) fail('EEXIST');
    if (old === undefined) this.#lastId += 1;
    const id = old?.id ?? this.#lastId;
    this.#watches.set(subject, { id, mask: mask | (old && mask & IN_MASK_ADD ? old.mask : 0) });
    return id;
  }

  unwatch(id: number): void {
    const [subject] = [...this.#watches].find(([, watch]) => watch.id === id) ?? fail('EINVAL');
    this.#watches.delete(subject);
    this.#add(id, IN_IGNORED);
  }

  /** @param name that of an entry, if the inode is its folder @param cookie is the same for both halves of a move */
  tell(inode: object, event: number, name?: string, cookie?: number): void {
    const watch = this.#watches.get(inode);
    if (watch === undefined) return;
    const isWanted = (watch.mask & event & IN_ALL_EVENTS) !== 0;
    if (isWanted) this.#add(watch.id, event, name, cookie);
    if (event === IN_DELETE_SELF || (isWanted && watch.mask & IN_ONESHOT)) this.unwatch(watch.id);
  }

  override readiness(): number {
    return this.#events.first ? POLLIN : 0;
  }

  override read(length: number): Uint8Array | undefined {
    const [events, taken]: [Inbox, Uint8Array[]] = [this.#events, []];
    if (events.first === undefined) return undefined;
    const kept = events.length - length;
    while (events.first && events.length - events.first.bytes.length >= kept)
      taken.push(events.takeParcel()!.bytes);
    return taken.length === 0 ? fail('EINVAL') : Buffer.concat(taken);
  }

  /** An event that repeats the last unread one is dropped. */
  #add(id: number, event: number, name?: string, cookie = 0): void {
    const text = name === undefined ? noBytes : cString(name);
    const textBytes = (text.length + 15) & ~15;
    const bytes = struct(16 + textBytes, ints(id, event, cookie, textBytes), text);
    if (this.#events.first && bytes.equals(this.#lastEvent)) return;
    this.#lastEvent = bytes;
    this.#events.add({ bytes });
    this.changes.notify(POLLIN);
  }
}
