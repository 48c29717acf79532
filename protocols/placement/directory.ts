/**
 * The directory is the one machine that decides who the members are. It keeps all views durably, and other machines fetch
 * them.
 */

import { AtomicFile } from '../building-blocks/atomic-file.ts';
import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { count, integer, object, oneOf, text } from '../building-blocks/shape.ts';
import type { MembersClient } from '../clients.ts';
import { type Host, type HostId, Refused } from '../host.ts';
import {
  type Change,
  firstView,
  nextView,
  type View,
  type ViewHistory,
  type WeightOf,
  weightMax,
} from './view.ts';

type DirectoryWire = {
  /** All views after a version. */
  views(request: { readonly after: number }): { readonly views: readonly View[] };
  /**
   * Changes the view with this version. `isDone` is false if there is a newer one, so that a late duplicate has no
   * effect. Either way the reply contains all views after `version`.
   */
  change(request: Change & { readonly version: number }): {
    readonly isDone: boolean;
    readonly views: readonly View[];
  };
};

type Parent = Pick<Host, 'mount'>;

const directoryHost = (parent: Parent): Host<DirectoryWire> => parent.mount('directory');

/** The exposed state: the latest durable view. */
interface DirectoryView {
  readonly version: number;
  readonly members: readonly HostId[];
}

/**
 * Runs the directory. Resolves once it has recovered.
 * @param initial the members of the first view
 */
export async function directory(
  parent: Parent,
  initial: readonly HostId[],
  weightOf: WeightOf,
): Promise<void> {
  const host = directoryHost(parent);
  const file = new AtomicFile(host.disk, 'views');
  const saved = await file.read();
  let views = saved === null ? [firstView(initial, weightOf)] : decodeJson<readonly View[]>(saved);
  host.expose((): DirectoryView => {
    const { version, members } = views.at(-1)!;
    return { version, members: members.map(({ id }) => id) };
  });

  /** Changes are made one after the other, each to a durable view. */
  let last: Promise<unknown> = Promise.resolve();
  const apply = async (change: Change, version: number): Promise<boolean> => {
    const latest = views.at(-1)!;
    const next = nextView(latest, change);
    if (next === latest) return true;
    if (latest.version !== version) return false;
    if (next === null) throw new Refused(`${change.server} is the last member`);
    const all = [...views, next];
    await file.write(encodeJson(all));
    views = all;
    host.log('members changed', { version: next.version, [change.change]: change.server });
    return true;
  };
  const change = { change: oneOf('add', 'remove'), server: text, weight: integer(1, weightMax) };
  host.accept({ views: object({ after: count }), change: object({ ...change, version: count }) });
  host.on('views', ({ after }) => ({ views: views.slice(after) }));
  host.on('change', async ({ version, ...change }) => {
    const done = last.then(() => apply(change, version));
    last = done.catch(() => {});
    const isDone = await done;
    return { isDone, views: views.slice(version) };
  });
}

/** Keeps a view history up to date with the directory. */
export class ViewUpdater {
  readonly history: ViewHistory;
  readonly #host: Host<DirectoryWire>;
  readonly #directory: HostId;
  readonly #timeoutMs: number;
  readonly #onChange: () => void;
  /** The request in progress, which everyone shares. */
  #refreshing: Promise<boolean> | null = null;

  constructor(
    parent: Parent,
    directory: HostId,
    timeoutMs: number,
    history: ViewHistory,
    onChange: () => void = () => {},
  ) {
    this.#host = directoryHost(parent);
    this.#directory = directory;
    this.#timeoutMs = timeoutMs;
    this.history = history;
    this.#onChange = onChange;
  }

  /** Adds views that another machine sent along. */
  append(views: readonly View[]): void {
    if (this.history.append(views)) this.#onChange();
  }

  /** Fetches new views from the directory. Returns whether it answered. */
  refresh(): Promise<boolean> {
    this.#refreshing ??= this.#fetch().finally(() => {
      this.#refreshing = null;
    });
    return this.#refreshing;
  }

  refreshInBackground(): void {
    inBackground(this.#host.clock, this.refresh());
  }

  /** Like `refresh`, but never shares an earlier request: all views from before this call will be known. */
  async refreshAgain(): Promise<boolean> {
    if (this.#refreshing !== null) await this.#refreshing;
    return this.refresh();
  }

  /** Whether the view with this version is known, after asking the directory if necessary. */
  async reaches(version: number): Promise<boolean> {
    if (this.history.version < version) await this.refresh();
    return this.history.version >= version;
  }

  async #fetch(): Promise<boolean> {
    const request = { after: this.history.version };
    const timeoutMs = this.#timeoutMs;
    const answer = await answerOf(this.#host.call(this.#directory, 'views', request, { timeoutMs }));
    if (answer !== undefined) this.append(answer.views);
    return answer !== undefined;
  }
}

/** Lets an operator add and remove members. */
export function directoryMembers(
  parent: Parent,
  directory: HostId,
  timeoutMs: number,
  weightOf: WeightOf,
): MembersClient {
  const host = directoryHost(parent);
  let version = 0;
  const apply = async (change: Change): Promise<void> => {
    if (version === 0) {
      const answer = await answerOf(host.call(directory, 'views', { after: 0 }, { timeoutMs }));
      if (answer === undefined) throw new Refused('the directory does not answer');
      version = answer.views.at(-1)!.version;
    }
    for (;;) {
      const { isDone, views } = await host.call(directory, 'change', { ...change, version }, { timeoutMs });
      version = views.at(-1)?.version ?? version;
      if (isDone) return;
    }
  };
  return {
    add: (server) => apply({ change: 'add', server, weight: weightOf(server) }),
    remove: (server) => apply({ change: 'remove', server, weight: weightOf(server) }),
  };
}
