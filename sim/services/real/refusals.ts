/** Why a run ends when a server has tried to reach the real machine. */
import { ServiceLimit } from '../engine.ts';
import { refusals } from './channel.ts';

const throughClient = 'pass the data through the connection, as COPY … FROM STDIN and COPY … TO STDOUT do';

const limits: Record<(typeof refusals)[number], (what: string) => ServiceLimit> = {
  runsProgram: (command) =>
    new ServiceLimit(
      `a server that runs the real command "${command}"`,
      `do without it, or ${throughClient}`,
    ),
  writesFile: (path) =>
    new ServiceLimit(`a server that changes the real file ${path}`, `do without it, or ${throughClient}`),
  readsFile: (path) => new ServiceLimit(`a server that reads the real file ${path}`, throughClient),
  callsFunction: (name) =>
    new ServiceLimit(`access to real files through ${name}()`, 'do without it in simulations'),
  unknownVersion: () =>
    new ServiceLimit('this version of Postgres', 'put the folder of Postgres 15 to 18 first in PATH'),
};

/** @param what the command, path or name that the process has reported */
export const limitOf = (refusal: number, what: string): ServiceLimit => limits[refusals[refusal]!](what);
