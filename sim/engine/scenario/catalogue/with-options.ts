import {
  defaultsOf,
  type OptionsOf,
  type OptionTable,
  type OptionValues,
} from '../../../../protocols/options.ts';
import type { FinalInvariant, Invariant } from '../../../check/index.ts';
import type { Check } from './content.ts';

/** An invariant that scenarios can give options. `create` makes it for their values. */
export function withOptions<Table extends OptionTable>(
  options: Table,
  create: (values: OptionsOf<Table>) => Invariant | FinalInvariant,
  obligation?: Check['obligation'],
): Check {
  const defaults = defaultsOf(options);
  const start = (values: OptionValues) => create({ ...defaults, ...values }).start();
  // All invariants from `create` are of one kind.
  return { ...create(defaults), options, start, ...(obligation && { obligation }) } as Check;
}
