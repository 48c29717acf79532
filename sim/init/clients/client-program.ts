/** A client that `skerry init` writes in the language of the project. It speaks the lines of `docs/reference/clients.md`. */
import type { ServerAddress } from '../cluster/addresses.ts';
import type { ClientType } from '../cluster/scenario-text.ts';

export interface ClientRequest {
  readonly type: ClientType;
  readonly addresses: readonly ServerAddress[];
  /** The name of the scenario's file, without its extension. */
  readonly scenario: string;
  /** The `run` of each node. */
  readonly commands: readonly string[];
  /** Whether the nodes seem to serve clients over HTTP. */
  readonly speaksHttp: boolean;
  /** The code of the nodes, which may show how clients call them. */
  readonly source: string;
  /** If the project is a library in JavaScript: how a file at its root imports it. */
  readonly library?: string;
}

export interface ClientProgram {
  /** What `workload.run` says. */
  readonly run: string;
  /** The texts by their paths. The first has the blanks, and a call that reaches one ends the client, so that the run is inconclusive. */
  readonly files: Readonly<Record<string, string>>;
}

/** Undefined if the project has no place for a client in this language. */
export type ClientWriter = (request: ClientRequest) => ClientProgram | undefined;

/**
 * The comment at the top of the file with the blanks.
 * @param mark what begins a comment
 * @param refusal how a call says that it was refused
 */
export const clientHeading = (mark: string, refusal: string): string =>
  `${mark} Each client of the scenario runs this program, and skerry chooses the server for each call. Calls may overlap.
${mark} After an error, the outcome of a call is unknown. If the server has certainly done nothing, for example because it
${mark} does not lead, ${refusal}. Never exit, even if no server can be reached.`;

export const serversComment =
  'The servers that skerry may choose. Delete any that take no calls from clients.';
export const linesComment =
  'Reads calls from skerry, and prints their outcomes. docs/reference/clients.md in the package skerry describes these lines.';
export const lossComment =
  'Set this if acquire calls lost. skerry then requires that every holder whose lease has run out is told in time.';
