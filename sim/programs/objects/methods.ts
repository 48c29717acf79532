/** Notes which methods and message handlers of a run have ever succeeded. */
import { propertiesOf } from '../../check/plain.ts';

export interface MethodRecord {
  /** The name of the machines that have it. */
  readonly group: string;
  /** That of the method, or the type of the message. */
  readonly name: string;
  readonly hasSucceeded: boolean;
  /** The first error that points to a mistake in its code, such as `TypeError: rows is not iterable`. */
  readonly mistake?: string | undefined;
}

const mistakes = ['TypeError', 'ReferenceError', 'SyntaxError'];

export class MethodRecords {
  readonly #records = new Map<string, MethodRecord>();

  /** In the order in which their first calls have ended, so that a method comes before its callers. */
  get all(): MethodRecord[] {
    return [...this.#records.values()];
  }

  note(group: string, name: string, result: { readonly value: unknown } | { readonly error: unknown }): void {
    const key = `${group}.${name}`;
    const known = this.#records.get(key);
    if (known?.hasSucceeded) return;
    const error = propertiesOf('error' in result ? result.error : undefined);
    const mistake = mistakes.includes(error.name as string) ? `${error.name}: ${error.message}` : undefined;
    this.#records.set(key, {
      group,
      name,
      hasSucceeded: 'value' in result,
      mistake: known?.mistake ?? mistake,
    });
  }
}
