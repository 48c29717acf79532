/** The saved rows of one table of SQLite, and how the present ones differ from them. */
import type { RowVersion } from '../../../engine/world/programs/store.ts';
import type { NativeConnection } from '../../../sandbox/guards/sqlite/native.ts';

type Row = RowVersion['row'];

/** Triggers call it with the name of a table and the address of a row. */
export const noteFunction = '_skerry_note';
const rowid = '_rowid_';

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

function plain(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (ArrayBuffer.isView(value)) return `\\x${Buffer.from(value as Uint8Array).toString('hex')}`;
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value;
}

const textOf = (values: object = []): string =>
  JSON.stringify(Object.values(values).map((value) => [typeof value, plain(value)]));

function parsed(json: unknown): unknown {
  try {
    return JSON.parse(json as string);
  } catch {
    return json;
  }
}

export class SavedTable {
  readonly name: string;
  key: string[] = [];
  /** A virtual table can have no triggers, so all its rows are compared. */
  isVirtual = false;
  /** The columns that identify a row. Empty if the table has been dropped. */
  #address: string[] = [];
  #writable: string[] = [];
  #json: string[] = [];
  /** The following are all by the text of an address. */
  readonly #saved = new Map<string, Row>();
  readonly #changed = new Map<string, Row | undefined>();
  /** What the first state had in place of the rows that were saved later. */
  readonly #first = new Map<string, Row | undefined>();
  readonly #written = new Map<string, readonly unknown[]>();

  constructor(name: string) {
    this.name = name;
  }

  get hasChanged(): boolean {
    return this.#changed.size > 0;
  }

  found(native: NativeConnection, isVirtual: boolean, hasRowid: boolean): void {
    const columns = native.rows("select * from pragma_table_xinfo(?, 'main')", [this.name]);
    const names = (test: (column: Row) => boolean) => columns.filter(test).map(({ name }) => name);
    this.isVirtual = isVirtual;
    this.key = names(({ pk }) => pk !== 0n);
    this.#address = hasRowid ? [rowid] : this.key;
    this.#writable = [...(hasRowid ? [rowid] : []), ...names(({ hidden }) => hidden === 0n)];
    this.#json = names(({ type }) => /^json/i.test(String(type)));
    this.#readAll(native);
  }

  dropped(): void {
    this.#address = [];
    this.#assumeEmpty();
  }

  /** The statements that make a connection call `noteFunction` for each row that it writes. */
  triggers(): string[] {
    return Object.entries({ insert: ['new'], update: ['old', 'new'], delete: ['old'] }).flatMap(
      ([event, rows]) => {
        const name = quoted(`_skerry ${event} ${this.name}`);
        const note = (row: string) =>
          `${noteFunction}('${this.name.replaceAll("'", "''")}', ${this.#address.map((column) => `${row}.${quoted(column)}`)})`;
        const create = `create temp trigger ${name} after ${event} on ${this.#table} begin select ${rows.map(note)}; end`;
        return [
          `drop trigger if exists temp.${name}`,
          ...(this.isVirtual || this.#address.length === 0 ? [] : [create]),
        ];
      },
    );
  }

  noteWritten(address: readonly unknown[]): undefined {
    this.#written.set(textOf(address), address);
  }

  /** @param isSettled whether all writes have been committed or rolled back */
  readWritten(native: NativeConnection, isSettled: boolean): void {
    if (this.#address.length === 0 || (this.#written.size === 0 && !this.isVirtual)) return;
    for (const [id, address] of this.#written)
      this.#compare(id, native.rows(`${this.#select} ${this.#where}`, address)[0]);
    let expected = this.#saved.size;
    for (const [id, row] of this.#changed)
      expected += Number(row !== undefined) - Number(this.#saved.has(id));
    // REPLACE removes the rows that are in its way without firing a trigger.
    if (this.isVirtual || native.rows(`select count(*) as n from ${this.#table}`)[0]!.n !== BigInt(expected))
      this.#readAll(native);
    if (isSettled) this.#written.clear();
  }

  versions(): RowVersion[] {
    const version = (side: RowVersion['side'], row: Row | undefined) =>
      row ? [{ side, row: this.#shown(row) }] : [];
    return [...this.#changed].flatMap(([id, row]) => [
      ...version('before', this.#saved.get(id)),
      ...version('after', row),
    ]);
  }

  /** Makes the first state the saved one. */
  unsave(): void {
    for (const [id, first] of this.#first) {
      const row = (this.#changed.has(id) ? this.#changed : this.#saved).get(id);
      if (first === undefined) this.#saved.delete(id);
      else this.#saved.set(id, first);
      this.#compare(id, row);
    }
    this.#first.clear();
  }

  save(isFirst: boolean): void {
    for (const [id, row] of this.#changed) {
      if (!isFirst && !this.#first.has(id)) this.#first.set(id, this.#saved.get(id));
      if (row === undefined) this.#saved.delete(id);
      else this.#saved.set(id, row);
    }
    this.#changed.clear();
  }

  removeNewRows(native: NativeConnection): void {
    for (const [id, row] of this.#changed) {
      // This connection may have no triggers.
      this.noteWritten(this.#addressOf(row ?? this.#saved.get(id)!));
      if (row !== undefined) native.run(`delete from ${this.#table} ${this.#where}`, this.#addressOf(row));
    }
  }

  insertSavedRows(native: NativeConnection): void {
    const columns = this.#writable;
    const insert = `insert into ${this.#table} (${columns.map(quoted)}) values (${columns.map(() => '?')})`;
    for (const row of [...this.#changed.keys()]
      .map((id) => this.#saved.get(id))
      .filter((row) => row !== undefined))
      native.run(
        insert,
        columns.map((column) => row[column]),
      );
  }

  get #table(): string {
    return `main.${quoted(this.name)}`;
  }

  get #select(): string {
    return `select ${this.#address[0] === rowid ? `${rowid} as ${rowid},` : ''} * from ${this.#table}`;
  }

  get #where(): string {
    return `where ${this.#address.map((column) => `${quoted(column)} = ?`).join(' and ')}`;
  }

  #addressOf(row: Row): unknown[] {
    return this.#address.map((column) => row[column]);
  }

  #assumeEmpty(): void {
    this.#changed.clear();
    for (const id of this.#saved.keys()) this.#changed.set(id, undefined);
  }

  #readAll(native: NativeConnection): void {
    this.#assumeEmpty();
    for (const row of native.rows(this.#select)) this.#compare(textOf(this.#addressOf(row)), row);
  }

  #compare(id: string, row: Row | undefined): void {
    if (textOf(row) === textOf(this.#saved.get(id))) this.#changed.delete(id);
    else this.#changed.set(id, row);
  }

  #shown({ [rowid]: _, ...row }: Row): Row {
    return Object.fromEntries(
      Object.entries(row).map(([column, value]) => [
        column,
        this.#json.includes(column) && typeof value === 'string' ? parsed(value) : plain(value),
      ]),
    );
  }
}
