/**
 * The view changes for one view, and who vouches for them. A replica cannot prove to others what it received, as nothing is signed. So
 * each one reports what it received directly, and f + 1 equal reports include one of a correct replica.
 */
import type { HostId } from '../host.ts';
import type { ViewChange, ViewChanges } from './messages.ts';
import { votesFor } from './quorums.ts';

interface Report {
  readonly change: ViewChange;
  readonly text: string;
}

export class Vouchers {
  /** By author and reporter. */
  readonly #reports = new Map<HostId, Map<HostId, Report>>();

  report(reporter: HostId, author: HostId, change: ViewChange): void {
    const ofAuthor = this.#reports.get(author) ?? new Map<HostId, Report>();
    ofAuthor.set(reporter, { change, text: JSON.stringify(change) });
    this.#reports.set(author, ofAuthor);
  }

  has(reporter: HostId, author: HostId): boolean {
    return this.#reports.get(author)?.has(reporter) ?? false;
  }

  isReportedBy(reporter: HostId, author: HostId, change: ViewChange): boolean {
    return this.#textsOf(author).get(reporter) === JSON.stringify(change);
  }

  /** What a replica has reported. */
  reportedBy(reporter: HostId): ViewChanges {
    return [...this.#reports].flatMap(([author, reports]) => {
      const report = reports.get(reporter);
      return report === undefined ? [] : [[author, report.change] as const];
    });
  }

  /** How many replicas reported exactly this. */
  countFor(author: HostId, change: ViewChange): number {
    return votesFor(this.#textsOf(author), JSON.stringify(change));
  }

  /** For each author the view change that at least `count` replicas reported. */
  reportedByAtLeast(count: number): ViewChanges {
    return [...this.#reports].flatMap(([author, reports]) => {
      const texts = this.#textsOf(author);
      const found = [...reports.values()].find(({ text }) => votesFor(texts, text) >= count);
      return found === undefined ? [] : [[author, found.change] as const];
    });
  }

  #textsOf(author: HostId): Map<HostId, string> {
    return new Map([...(this.#reports.get(author) ?? [])].map(([reporter, { text }]) => [reporter, text]));
  }
}
