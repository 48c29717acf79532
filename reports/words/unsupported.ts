/** What a program needs and skerry does not simulate, in words. */
import type { Unsupported } from '../../sim/engine/index.ts';
import { locationText } from '../../sim/engine/source-location.ts';

/** `api needs child_process.spawn, which skerry does not simulate; the package execa asked for it, in …`. */
export function unsupportedText({ host, capability, package: name, where }: Unsupported): string {
  const who = name === undefined ? 'the program' : `the package ${name}`;
  const origin = where === undefined ? '' : `; ${who} asked for it, in ${locationText(where)}`;
  return `${host} needs ${capability}, which skerry does not simulate${origin}`;
}
