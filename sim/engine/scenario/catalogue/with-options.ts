import {
  defaultsOf,
  type OptionsOf,
  type OptionTable,
  type OptionValues,
} from '../../../../protocols/options.ts';
import type { FinalInvariant, Invariant } from '../../../check/index.ts';
import type { Check } from './content.ts';

/** Creates a check from an invariant that takes options. `create` builds the invariant for the values that a scenario gives. */
export function withOptions<Table extends OptionTable>(
  options: Table,
  create: (values: OptionsOf<Table>) => Invariant | FinalInvariant,
  timing?: Check['timing'],
): Check {
  const defaults = defaultsOf(options);
  const start = (values: OptionValues) => create({ ...defaults, ...values }).start();
  // The cast is safe as long as `create` returns the same kind of invariant for all values.
  return { ...create(defaults), options, start, ...(timing && { timing }) } as Check;
}
