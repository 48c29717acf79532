/** Why a run ends when a server has tried to reach the real machine. */
import { DatabaseLimit } from '../engine.ts';
import { refusals } from './channel.ts';

const instead =
  'leave out the statement or setting that asks for this; for COPY in Postgres, use FROM STDIN or TO STDOUT';

const limits: Record<(typeof refusals)[number], (what: string) => DatabaseLimit> = {
  runsProgram: (command) => new DatabaseLimit(`the real command "${command}"`, instead),
  writesFile: (path) => new DatabaseLimit(`write access to ${path} outside the server's own folder`, instead),
  readsFile: (path) => new DatabaseLimit(`read access to ${path} outside the server's own folder`, instead),
  callsFunction: (name) =>
    new DatabaseLimit(`access to real files through ${name}()`, 'avoid using it in simulations'),
  unknownVersion: () =>
    new DatabaseLimit('this version of Postgres', 'put the bin folder of Postgres 15 to 18 first in PATH'),
};

/** @param what the command, path or name that the process has reported */
export const limitOf = (refusal: number, what: string): DatabaseLimit => limits[refusals[refusal]!](what);
