/** An instance of epoll(7). */
import { fail } from '../abi/errors.ts';
import { POLLERR, POLLHUP, POLLIN, withSynonyms } from '../abi/flags.ts';
import { OpenFile } from './open-file.ts';

const [EPOLLONESHOT, EPOLLET] = [1 << 30, 1 << 31];

interface Interest {
  readonly fd: number;
  readonly file: OpenFile;
  /** The program's `struct epoll_event`. */
  event: Buffer;
  /** The bits that are reported. Zero once EPOLLONESHOT has done that. */
  wanted: number;
  onChange(events: number): void;
  remove(): void;
}

export class Epoll extends OpenFile {
  readonly #interests = new Set<Interest>();
  /** Those that may be ready, in the order in which they are reported. */
  readonly #candidates = new Set<Interest>();

  get name(): string {
    return 'anon_inode:[eventpoll]';
  }

  add(fd: number, file: OpenFile, event: Buffer): void {
    if (this.#find(fd, file) !== undefined) fail('EEXIST');
    if (file instanceof Epoll && file.#watches(this)) fail('ELOOP');
    const interest: Interest = {
      ...{ fd, file, event, wanted: 0 },
      onChange: (events) => {
        if ((withSynonyms(events) & interest.wanted) === 0) return;
        this.#candidates.add(interest);
        this.changes.notify(POLLIN);
      },
      remove: () => {
        file.changes.listeners.delete(interest.onChange);
        file.closing.listeners.delete(interest.remove);
        this.#interests.delete(interest);
        this.#candidates.delete(interest);
      },
    };
    this.#interests.add(interest);
    file.changes.listeners.add(interest.onChange);
    file.closing.listeners.add(interest.remove);
    this.modify(fd, file, event);
  }

  modify(fd: number, file: OpenFile, event: Buffer): void {
    const interest = this.#find(fd, file) ?? fail('ENOENT');
    interest.event = event;
    interest.wanted = (event.readInt32LE(0) & 0xffff) | POLLERR | POLLHUP;
    interest.onChange(file.readiness());
  }

  remove(fd: number, file: OpenFile): void {
    (this.#find(fd, file) ?? fail('ENOENT')).remove();
  }

  /** The `struct epoll_event` of each file that is ready. */
  take(limit: number): Buffer[] {
    const events: Buffer[] = [];
    for (const interest of [...this.#candidates]) {
      if (events.length === limit) break;
      const [ready, options] = [
        withSynonyms(interest.file.readiness()) & interest.wanted,
        interest.event.readInt32LE(0),
      ];
      this.#candidates.delete(interest);
      if (ready === 0) continue;
      events.push(Buffer.from(interest.event));
      events.at(-1)!.writeInt32LE(ready, 0);
      if (options & EPOLLONESHOT) interest.wanted = 0;
      else if ((options & EPOLLET) === 0) this.#candidates.add(interest);
    }
    return events;
  }

  override readiness(): number {
    return [...this.#candidates].some(({ file, wanted }) => withSynonyms(file.readiness()) & wanted)
      ? POLLIN
      : 0;
  }

  protected override close(): void {
    for (const interest of this.#interests) interest.remove();
  }

  #watches(other: Epoll): boolean {
    return [...this.#interests].some(
      ({ file }) => file === other || (file instanceof Epoll && file.#watches(other)),
    );
  }

  #find(fd: number, file: OpenFile): Interest | undefined {
    for (const interest of this.#interests) if (interest.fd === fd && interest.file === file) return interest;
    return undefined;
  }
}
