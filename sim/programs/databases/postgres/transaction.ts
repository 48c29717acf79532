/** Follows which changes of a connection are committed, from the tags and the status that the server sends. */
import type { Effect } from '../dialect.ts';
import type { SqlStep } from './read-write-set.ts';

export class Transaction {
  /** The changes that others cannot see yet, and the names of the savepoints between them. */
  #open: (Effect | string)[] = [];
  readonly #committed: Effect[] = [];
  #hasFailed = false;

  /** @param tag such as `UPDATE 1` */
  completed(effect: Effect, tag: string, { mayWrite, control }: SqlStep = { mayWrite: true }): void {
    const { kind, savepoint_name: savepoint = '' } = control ?? {};
    if (kind === 'TRANS_STMT_SAVEPOINT') this.#open.push(savepoint);
    else if (kind === 'TRANS_STMT_RELEASE') this.#open.splice(this.#open.lastIndexOf(savepoint), 1);
    else if (kind === 'TRANS_STMT_ROLLBACK_TO') this.#open.length = this.#open.lastIndexOf(savepoint) + 1;
    else if (tag === 'ROLLBACK') this.#open = [];
    else if (tag === 'COMMIT') effect.isCommit = this.#commit();
    else if (mayWrite && !tag.endsWith(' 0')) {
      effect.hasChanged = true;
      this.#open.push(effect);
    }
  }

  failed(): void {
    this.#hasFailed = true;
  }

  /** The server is ready for the next query. Returns what has been committed since it last was. */
  ready(isInTransaction: boolean): Effect[] {
    if (!isInTransaction && this.#hasFailed) this.#open = [];
    if (!isInTransaction) this.#commit();
    this.#hasFailed = false;
    return this.#committed.splice(0);
  }

  /** Returns false if there was no change. */
  #commit(): boolean {
    const changes = this.#open.splice(0).filter((entry) => typeof entry !== 'string');
    for (const change of changes) this.#committed.push(change);
    return changes.length > 0;
  }
}
