/** Notes the messages of a run that could reach no handler, which is usually a matter of spelling. */
import type { HostId } from '../../../../protocols/host.ts';

export interface UndeliveredMessage {
  /** `no-machine`: nothing is called `to`. `no-handler`: no machine of the run has ever had a handler for its kind. */
  readonly why: 'no-machine' | 'no-handler';
  readonly kind: string;
  readonly from: HostId;
  readonly to: string;
  /** Set if the sender waited for a reply. */
  readonly isCall?: true;
}

/** A protocol may make up kinds or names without end. */
const notedMax = 10;

export class Undelivered {
  /** The kinds of messages for which some machine has had a handler. */
  readonly handled = new Set<string>();
  /** The first message to each unknown name, and the first of each kind that has met no handler. */
  readonly #noted = new Map<string, UndeliveredMessage>();

  note(message: UndeliveredMessage): void {
    const { why, kind, to } = message;
    if (why === 'no-handler' && this.handled.has(kind)) return;
    const key = `${why} ${why === 'no-machine' ? to : kind}`;
    if (!this.#noted.has(key) && this.list().length < notedMax) this.#noted.set(key, message);
  }

  /** Leaves out the kinds that have got a handler since. */
  list(): UndeliveredMessage[] {
    return [...this.#noted.values()].filter(
      ({ why, kind }) => why === 'no-machine' || !this.handled.has(kind),
    );
  }
}
