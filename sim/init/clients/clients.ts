/** Writes a client in the language of a project, with only the calls left to fill in. */
import type { Language } from '../cluster/languages.ts';
import type { ClientProgram, ClientRequest, ClientWriter } from './client-program.ts';
import { cppClient } from './cpp.ts';
import { goClient } from './go.ts';
import { javaClient } from './java.ts';
import { javaScriptClient } from './javascript.ts';
import { pythonClient } from './python.ts';
import { rustClient } from './rust.ts';

const writers: Readonly<Record<Language, ClientWriter>> = {
  javascript: javaScriptClient,
  go: goClient,
  rust: rustClient,
  python: pythonClient,
  java: javaClient,
  cpp: cppClient,
};

/**
 * Reads the project in the working directory, and writes nothing. A project that has no place for a client in its own language, such as
 * one in Go without a module, gets one in Python, which needs no build.
 */
export const clientFor = (language: Language, request: ClientRequest): ClientProgram =>
  writers[language](request) ?? pythonClient(request);
