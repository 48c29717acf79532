/** The layout and the comments of the file with the blanks, which are the same in every language. */
import type { ServerAddress } from '../cluster/addresses.ts';
import { blankMark } from '../cluster/scenario-text.ts';
import { type ClientConstant, type ClientFunction, callsOf, type ResultKind } from './calls.ts';
import { type ClientRequest, paragraphs } from './client-program.ts';

/** How one language writes that file. */
export interface ClientSyntax {
  /** What begins a comment. */
  readonly mark: string;
  /** The statement with which a call says that it was refused. */
  readonly refusal: string;
  /** A sentence about what happens when skerry gives up on a call. */
  readonly cancellation: string;
  /** The lines that show how to ask a server. */
  readonly example: readonly string[];
  /** What a function must return, where its signature does not show that. */
  readonly resultNotes: Readonly<Partial<Record<ResultKind, string>>>;
  /** The lines around the table of addresses, and one of its entries. */
  readonly table: { readonly open: string; readonly close: string; entry(address: ServerAddress): string };
  constant(constant: ClientConstant): string;
  /** @param blank the text of its blank, with the mark; undefined for a clean-up */
  function(described: ClientFunction, blank: string | undefined): string;
}

const commented = (mark: string, lines: readonly string[]): string[] =>
  lines.map((line) => `${mark} ${line}`);

export const headingOf = ({ mark, refusal, cancellation }: ClientSyntax): string =>
  commented(mark, [
    'Each client of the scenario runs these calls, and skerry chooses the address for each. Calls may overlap.',
    'After an error, the outcome of a call is unknown. If the server has certainly done nothing, for example because it',
    `does not lead, write: ${refusal}`,
    cancellation,
  ]).join('\n');

/** The addresses, the constants and an example. */
export function settingsOf(syntax: ClientSyntax, { type, addresses }: ClientRequest): string {
  const { mark, table, example } = syntax;
  const entries = addresses.map((each) => `${table.entry(each)}${each.note ? ` ${mark} ${each.note}` : ''}`);
  const constants = callsOf(type).constants.map((constant) => [
    `${mark} ${constant.note}`,
    syntax.constant(constant),
  ]);
  const heading = `${mark} The servers that skerry may choose. Delete any that take no calls from clients.`;
  const tableLines = entries.length > 0 ? [table.open, ...entries, table.close] : [table.open + table.close];
  return paragraphs(
    [[heading, ...tableLines], ...constants, commented(mark, example)]
      .filter((lines) => lines.length > 0)
      .map((lines) => lines.join('\n')),
  );
}

/** Each function with its comment. */
export const functionsOf = (syntax: ClientSyntax, { type }: ClientRequest): string[] =>
  callsOf(type).functions.map((described) => {
    const notes = [syntax.resultNotes[described.result] ?? [], described.notes].flat();
    const blank = described.task && `${blankMark}: ${described.task}`;
    return [...commented(syntax.mark, notes), syntax.function(described, blank)].join('\n');
  });
