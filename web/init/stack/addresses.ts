/** Points the variables with which services find each other at their machines. */

import { guesses, wordsOf } from '../../../sim/http/guesses.ts';
import { settingOf } from '../../../sim/init/reading/environment.ts';
import type { EnvironmentVariables } from '../../../sim/init/reading/scripts.ts';
import type { Addressee } from '../../../sim/init/stack/member.ts';

/** A variable that leads to a service. */
export interface ServiceLink {
  readonly variable: string;
  /** The machine, and the port on which it is expected to listen. */
  readonly to: string;
  readonly port: number | undefined;
  /** The new values of the variable, and of the one with its port. */
  readonly env: EnvironmentVariables;
}

const localHosts = ['localhost', '127.0.0.1', '0.0.0.0', 'host.docker.internal'];

export const isLocalHost = (host: string): boolean => localHosts.includes(host);

export const isAt = ({ hosts, ports }: Addressee, host: string, port: number | undefined): boolean =>
  isLocalHost(host) ? ports.has(port ?? 80) : hosts.includes(host);

/** The words of a name that tell services apart: `order` for `orders-service`. */
const stemsOf = (name: string): string[] =>
  (guesses.serviceWord.removedFrom(wordsOf(name)) || wordsOf(name))
    .split(/ +/)
    .map((word) => word.replace(/s$/, ''));

export const isNamedAfter = (text: string, name: string): boolean =>
  stemsOf(name).every((stem) => stemsOf(text).includes(stem));

/** `PAYMENTS_SERVICE_URL` is the address of `payments`, but `PAYMENTS_PROVIDER_URL` is not. */
function isAddressOf(variable: string, name: string): boolean {
  const subject = stemsOf(variable).filter((word) => word !== 'base' && !guesses.addressVariable.test(word));
  return isNamedAfter(variable, name) && subject.every((word) => stemsOf(name).includes(word));
}

/**
 * @param services by the names of their machines
 * @param caller the machine that has these variables
 */
export function linksIn(
  env: EnvironmentVariables,
  services: ReadonlyMap<string, Addressee>,
  caller: string,
): ServiceLink[] {
  return Object.entries(env).flatMap(([variable, value]) => {
    const [, scheme = '', host, written, path = ''] =
      /^(\w+:\/\/(?:[^/]*@)?)?([\w.-]+)(?::(\d+))?(\/.*)?$/.exec(value) ?? [];
    const isAddress = scheme || written || guesses.addressVariable.test(variable);
    if (host === undefined || !isAddress || settingOf(variable, value)) return [];
    const ofPort = variable.replace(/HOST\w*$/, 'PORT');
    const asked = Number(written ?? env[ofPort]) || undefined;
    const reached = [...services].filter(([, service]) => isAt(service, host, asked));
    const mayBeAny =
      isLocalHost(host) && /^((http|ws)s?:|$)/.test(scheme) && !guesses.mailHost.test(variable);
    // Ports are often set where we do not look, and several services may fall back on the same one. Then the variable's name decides.
    const [to, service] =
      reached.find(([name]) => isNamedAfter(variable, name)) ??
      reached.find(([name]) => name !== caller && reached.length === 1) ??
      [...services].find(([name]) => mayBeAny && isAddressOf(variable, name)) ??
      reached.find(([name]) => name === caller) ??
      reached[0] ??
      [];
    if (to === undefined || (to === caller && isLocalHost(host))) return [];
    const { ports } = service!;
    const port = isLocalHost(host) ? (ports.get(asked ?? 80) ?? [...ports.values()][0] ?? asked) : asked;
    const hasPort = written !== undefined || (asked === undefined && port !== undefined);
    const address = `${scheme}${to}${hasPort ? `:${port}` : ''}${path}`;
    return {
      variable,
      to,
      port,
      env: { [variable]: address, ...(!hasPort && port && { [ofPort]: String(port) }) },
    };
  });
}
