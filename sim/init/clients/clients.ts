/** Writes a client in the language of a project, with only the calls left to fill in. */
import { isFile } from '../../programs/commands/files.ts';
import type { Language } from '../cluster/languages.ts';
import type { ClientProgram, ClientRequest, ClientWriter } from './client-program.ts';
import { goClient } from './go.ts';
import { javaScriptClient } from './javascript.ts';
import { pythonClient } from './python.ts';
import { rustClient } from './rust.ts';

const writers: Readonly<Record<Language, ClientWriter>> = {
  javascript: javaScriptClient,
  go: (request) => (isFile('go.mod') ? goClient(request) : undefined),
  rust: rustClient,
  python: pythonClient,
  java: pythonClient,
  cpp: pythonClient,
};

/** A project that has no place for a client in its own language gets one in Python, which needs no build. */
export const clientFor = (language: Language, request: ClientRequest): ClientProgram =>
  writers[language](request) ?? pythonClient(request)!;
