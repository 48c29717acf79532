/**
 * Finds the other services that a program failed to reach. External hosts and databases are left out: the former are mocked automatically,
 * and the latter are repaired separately.
 */
import { serviceAt } from '../../../sim/init/reading/environment.ts';
import type { Unreached } from './symptoms.ts';

export interface MissingHost {
  readonly caller: string;
  /** A name without a domain, or `localhost`. */
  readonly host: string;
  readonly port: number | undefined;
  /** The variable that holds the address. */
  readonly variable: string | undefined;
  /** Whether it is known to be called over HTTP, which is what mocks speak. */
  readonly isHttp: boolean;
}

/** @param source gives the project's code, which has the addresses that no variable holds */
export const missingHosts = (unreached: readonly Unreached[], source: () => string): MissingHost[] =>
  unreached.flatMap(({ host = 'localhost', port: refused, entry: caller, variable }) => {
    if (!/^[\w-]+$/.test(host) || (variable && serviceAt(...variable))) return [];
    const place =
      refused === undefined
        ? `${host}(?![\\w.-])(?::(\\d+))?`
        : `(?:localhost|127\\.0\\.0\\.1):(${refused})\\b`;
    const [, scheme, written] =
      new RegExp(`(?:^|\\b(\\w+)://(?:[^/\\s]*@)?)${place}`, 'i').exec(variable?.[1] ?? source()) ?? [];
    const isHttp = scheme === 'http' || scheme === 'https';
    // Ignore a refused connection unless it is to a known HTTP address, since machines also refuse connections while they start.
    if (refused !== undefined && !isHttp) return [];
    return { caller, host, port: Number(written) || undefined, variable: variable?.[0], isHttp };
  });
