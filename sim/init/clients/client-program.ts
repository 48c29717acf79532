/** A client that `skerry init` writes in the language of the project: a file with blanks, and a runtime that calls its functions. */
import { readFileSync } from 'node:fs';
import { packageRoot } from '../../platform/installation.ts';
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
  /** What `workload.run` says. It includes any step that compiles the client, and may need quotes in YAML. */
  readonly run: string;
  /** The texts by their paths. The first has the blanks, and a call that reaches one makes the run inconclusive. */
  readonly files: Readonly<Record<string, string>>;
}

/** Undefined if the project has no place for a client in this language. */
export type ClientWriter = (request: ClientRequest) => ClientProgram | undefined;

/** The text of a file in `runtimes`. */
export const runtimeText = (name: string): string =>
  readFileSync(new URL(`sim/init/clients/runtimes/${name}`, packageRoot), 'utf8').trimEnd();

/** Joins the parts of a file with empty lines between them. */
export const paragraphs = (...parts: readonly (string | readonly string[])[]): string =>
  parts.flat().join('\n\n');

export const snakeCase = (name: string): string => name.replace(/[A-Z]/g, '_$&').toLowerCase();
export const upperSnakeCase = (name: string): string => snakeCase(name).toUpperCase();

/** Texts in double quotes, with commas between them. */
export const quotedList = (texts: readonly string[]): string => texts.map((text) => `"${text}"`).join(', ');
