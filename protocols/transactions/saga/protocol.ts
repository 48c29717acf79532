import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Clients } from '../../clients.ts';
import { limitations } from '../../guarantees.ts';
import type { Host } from '../../host.ts';
import type { OptionsOf, OptionTable } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import type { StatefulRole } from '../role.ts';
import { orchestratorPrefix, sagaClient } from './client.ts';
import type { SagaWire } from './messages.ts';
import { type SagaOptions, sagaOptions } from './options.ts';
import { orchestrator } from './orchestrator.ts';
import { paperRules, type Rules } from './rules.ts';
import { service } from './service.ts';
import type { ServiceState } from './state.ts';

/** Defines a group of services of the same kind. */
export type ServiceRole<Options> = StatefulRole<Options, ServiceState>;

/** Defines a protocol that executes sagas across your own services. */
export interface SagasDefinition<
  Table extends OptionTable = OptionTable,
  Name extends string = string,
  Kinds extends Clients = Clients,
> {
  readonly name: string;
  readonly about: string;
  /** The service roles, by name. The names `orchestrator` and `o` are reserved. */
  readonly services: Readonly<Record<Name, ServiceRole<OptionsOf<Table> & SagaOptions>>>;
  readonly orchestrators?: number;
  /** Options that add to or override the built-in saga options. */
  readonly options?: Table;
  /** Client libraries to provide in addition to `sagaClients`. */
  readonly clients?: Kinds;
}

/**
 * Creates a saga protocol with your own services.
 *
 * @example
 * import { type ServiceState, sagaClients, createSaga } from 'skerry/protocols/transactions';
 * import { Refused, shape } from 'skerry/host';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * class Stock implements ServiceState<null, { left: number }, number> {
 *   request = shape.nothing;
 *   #left = 3;
 *   act() {
 *     if (this.#left === 0) throw new Refused('insufficient stock');
 *     this.#left -= 1;
 *     return { left: this.#left };
 *   }
 *   compensate() {
 *     this.#left += 1;
 *   }
 *   save = () => this.#left;
 *   load(left: number) {
 *     this.#left = left;
 *   }
 * }
 *
 * const shop = createSaga({
 *   name: 'shop',
 *   about: 'A gift and its wrapping.',
 *   services: { gifts: { state: () => new Stock() }, paper: { state: () => new Stock() } },
 * });
 * test('a gift is wrapped', () =>
 *   simulate({ scenario: { protocol: shop }, checks: ['saga-order'], faults: [] }, (sim) =>
 *     sim.use(sagaClients, ({ run }) =>
 *       run([
 *         { name: 'reserve', service: 'gifts1', request: null },
 *         { name: 'wrap', service: 'paper1', request: null, attempts: 5, backoffMs: 50 },
 *       ]),
 *     ),
 *   ));
 *
 * @param replaced Protocol rules to override, for use in tests and known-bad protocols.
 */
export function createSaga<Table extends OptionTable, Name extends string, Kinds extends Clients>(
  { name, about, services, orchestrators = 1, options, clients }: SagasDefinition<Table, Name, Kinds>,
  replaced: Partial<Rules> = {},
) {
  const rules = withReplaced(paperRules, replaced);
  type Options = OptionsOf<Table> & SagaOptions;
  const roleOf = ([role, { prefix = role, count = 1, state }]: [string, ServiceRole<Options>]) => {
    const program = (values: Options) => (host: Host<SagaWire>) =>
      service(host, state(values, host.id), values, rules);
    return [role, { prefix, count, program }] as const;
  };
  const entries = Object.entries(services) as [Name, ServiceRole<Options>][];
  return {
    name,
    about,
    guarantee:
      'Every saga ends as T1 … Tn, or as T1 … Tj, Cj … C1, with each step and compensation taking effect ' +
      'at most once, whatever crashes, provided that disks keep synced data. Sagas are not isolated: ' +
      'others may see one half done. Garcia-Molina & Salem, Sagas, SIGMOD 1987, §2 and §5.',
    guarantees: { notGuaranteed: limitations.lostDisks },
    options: { ...(sagaOptions as Omit<typeof sagaOptions, keyof Table>), ...(options as Table) },
    roles: {
      orchestrator: {
        prefix: orchestratorPrefix,
        count: orchestrators,
        program: (values: SagaOptions) => (host: Host<SagaWire>) => orchestrator(host, values, rules),
      },
      ...(Object.fromEntries(entries.map(roleOf)) as Record<Name, ReturnType<typeof roleOf>[1]>),
    },
    clients: { ...(clients as Kinds), sagas: sagaClient },
  } satisfies Protocol;
}
