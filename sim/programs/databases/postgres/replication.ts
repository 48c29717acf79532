/** The changes in a stream of logical replication with pgoutput (PostgreSQL manual, "Logical Replication Message Formats"). */
import { type Push, shownText, shownValue } from '../dialect.ts';
import type { FieldReader } from './wire.ts';

const commands: Readonly<Record<string, string>> = { I: 'INSERT', U: 'UPDATE', D: 'DELETE' };

const letterOf = (fields: FieldReader): string => fields.take(1).toString('latin1');

export class ReplicationStream {
  readonly #tables = new Map<number, { readonly name: string; readonly columns: readonly string[] }>();
  /** The changes of a transaction that is streamed before its end begin with its id. */
  #isInBlock = false;

  /** Undefined unless a CopyData message has a change. */
  changeIn(fields: FieldReader): Push | undefined {
    if (letterOf(fields) !== 'w') return undefined;
    // Two positions in the log, and the time.
    fields.take(24);
    const type = letterOf(fields);
    if (type === 'S' || type === 'E') this.#isInBlock = type === 'S';
    if (this.#isInBlock) fields.take(4);
    if (type === 'R') this.#describe(fields);
    const table = type in commands ? this.#tables.get(fields.integer(4)) : undefined;
    if (table === undefined) return undefined;
    // An update may send the old row before the new one.
    if (letterOf(fields) !== 'N' && type === 'U') {
      valuesIn(fields);
      letterOf(fields);
    }
    const values = valuesIn(fields).flatMap((value, at) =>
      value === undefined ? [] : { column: table.columns[at]!, value },
    );
    const row = values.map(({ column, value }) => `${column}: ${value}`).join(', ');
    return {
      kind: 'change',
      channel: table.name,
      text: shownText(`${commands[type]} ${table.name} (${row})`),
      values,
    };
  }

  #describe(fields: FieldReader): void {
    const [id, , name] = [fields.integer(4), fields.text(), fields.text(), letterOf(fields)];
    const columns = fields.list(() => {
      const [, column] = [letterOf(fields), fields.text(), fields.take(8)];
      return column;
    });
    this.#tables.set(id, { name, columns });
  }
}

/** Undefined stands for null, and for a long value that has not changed. */
const valuesIn = (fields: FieldReader): (string | undefined)[] =>
  fields.list(() => (/[tb]/.test(letterOf(fields)) ? shownValue(fields.take(fields.integer(4))) : undefined));
