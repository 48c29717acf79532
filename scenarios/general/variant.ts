/** Makes a known-bad protocol out of a correct one. */

import type { GuaranteedCheck, Guarantees, RoleCounts } from '../../protocols/guarantees.ts';
import { declared } from '../../protocols/guarantees.ts';
import type { Option, OptionValues } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';

/** What a bug needs in order to show. The correct protocol must pass with the same settings. */
export interface BugSettings extends Pick<Guarantees, 'workload' | 'faults'>, Pick<Protocol, 'assumes'> {
  /** Defaults of the protocol's options, with durations in milliseconds. */
  readonly options?: OptionValues;
  /** They replace the checks that the protocol guarantees. */
  readonly checks?: readonly GuaranteedCheck[];
}

/** A protocol in which a rule was replaced by a bug that the checks must find. A scenario of the same name shows that bug. */
export function variant(
  name: string,
  about: string,
  protocol: Protocol,
  { options = {}, assumes, ...changed }: BugSettings = {},
): Protocol {
  const { guarantees, options: table } = protocol;
  const defaults = Object.entries(options).map(([key, value]) => [
    key,
    { ...table[key], default: value } as Option,
  ]);
  return {
    ...protocol,
    name,
    about,
    knownBug: { about, scenario: name },
    options: { ...table, ...Object.fromEntries(defaults) },
    guarantees(values: never, counts: RoleCounts) {
      const { notGuaranteed: _, ...usual } = declared(guarantees, { options: values, counts }) ?? {};
      const hasOtherWorkload = changed.workload?.type !== undefined;
      return hasOtherWorkload
        ? changed
        : { ...usual, ...changed, workload: { ...usual.workload, ...changed.workload } };
    },
    ...(assumes && { assumes }),
  };
}
