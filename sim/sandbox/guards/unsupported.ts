/** Ends a run whose program needs something that is not simulated. That is a limit of skerry, not a bug in the program. */

import type { SourceLocation } from '../../engine/source-location.ts';
import { withSlashes } from '../../platform/paths.ts';
import { unguarded } from './guards.ts';
import { framesOf, stackHere, whereIn } from './nondeterminism.ts';

/** Something that a program needs and that is not simulated. `Unsupported` explains the fields. */
export interface Refusal {
  readonly capability: string;
  readonly instead: string;
  readonly package?: string;
  readonly where?: SourceLocation;
}

/** The advice for a refusal that has no more specific one. */
export const insteadDefault =
  'avoid it in simulations, for example by putting it behind an environment variable';

let listener: ((refusal: Refusal) => void) | undefined;

/** Sets the function that hears of refusals, for the quantum of events that starts now. */
export function onRefusal(next: typeof listener): void {
  listener = next;
}

/**
 * Ends the run as unsupported, even if the program catches the error that is thrown here.
 * @param capability what the program wanted, by the name that it used: `inspector.open`
 * @param instead the way round, as an instruction: `run the other program as a machine of its own`
 */
export function unsupported(capability: string, instead: string): never {
  return refuse(refusalHere(capability, instead));
}

/** Like `unsupported`, for a use that lies in the past and is already described by a refusal. */
export function refuse(refusal: Refusal): never {
  listener?.(refusal);
  const { capability, instead } = refusal;
  const error = new Error(`${capability} is not supported in a simulated process: ${instead}`);
  throw Object.assign(error, { code: 'ERR_SKERRY_UNSUPPORTED' });
}

/** Blames the innermost caller that is neither the simulator nor Node. */
export function refusalHere(capability: string, instead: string): Refusal {
  return unguarded(() => {
    const where = whereIn(framesOf(stackHere()));
    const name = where === undefined ? undefined : packageOf(where.file);
    return {
      capability,
      instead,
      ...(name !== undefined && { package: name }),
      ...(where !== undefined && { where }),
    };
  });
}

/** The name of the package to which a file belongs; undefined for a file of the user's project. */
export const packageOf = (file: string): string | undefined =>
  /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(withSlashes(file))?.[1];
