/** Gives every incarnation of a machine an instance of the user's module, as if it ran in a process of its own. */
import type { Host } from '../../../protocols/host.ts';
import { getOrCreate } from '../../check/collections.ts';
import type { OptionTable, Protocol, Workload } from '../../engine/index.ts';
import { validateModule } from '../../engine/scenario/catalogue/validation.ts';
import type { LoadedModule } from '../../sandbox/modules/modules.ts';

type Exports = LoadedModule['exports'];

/** A generator has no host by which to find its client's instance of the workload, so the view carries that instance. */
interface InstanceView {
  readonly workload: Workload;
  readonly view: unknown;
}

/**
 * The exports of a module, with programs and client libraries that run in an instance which lasts as long as the
 * incarnation of their machine. Checks and models observe all machines, and remain in the instance that was loaded first.
 */
export function perIncarnation({ exports, instance }: Pick<LoadedModule, 'exports' | 'instance'>): Exports {
  if (instance === undefined) return exports;
  const instances = new WeakMap<object, Exports>();
  const exportsFor = (host: object): Exports => getOrCreate(instances, host, instance);
  const protocolAt = (original: Protocol, find: (exports: Exports) => Protocol): Protocol => ({
    ...original,
    roles: Object.fromEntries(
      Object.entries(original.roles).map(([name, role]) => {
        const program: typeof role.program = (options) => {
          // Invalid options are reported before the run.
          role.program(options);
          return (host: Host<never>) => find(exportsFor(host)).roles[name]!.program(options)(host);
        };
        return [name, { ...role, program }];
      }),
    ),
    clients: Object.fromEntries(
      Object.entries(original.clients).map(([kind, library]) => {
        const connect = (host: Host<never>, servers: readonly string[], options: never) =>
          find(exportsFor(host)).clients[kind]!(host, servers, options);
        return [kind, Object.assign(connect, { guarantees: library?.guarantees })];
      }),
    ),
  });
  const workloadAt = (
    original: Workload,
    find: (exports: Exports) => Workload,
  ): Workload<unknown, OptionTable, string, InstanceView> => ({
    ...original,
    handlers: (context) => find(exportsFor(context.host)).handlers(context),
    view(context) {
      const workload = find(exportsFor(context.host));
      return { workload, view: workload.view?.(context) };
    },
    generate: (ask, { view: { workload, view }, ...context }) => workload.generate(ask, { view, ...context }),
    ...(original.readBack && {
      readBack: (reads, { view: { workload, view }, ...context }) =>
        workload.readBack!(reads, { view, ...context }),
    }),
    ...(original.windDown && {
      windDown: (operations, { view: { workload, view }, ...context }) =>
        workload.windDown!(operations, { view, ...context }),
    }),
    ...(original.probe && {
      probe: (operations, key, { view: { workload, view }, ...context }) =>
        workload.probe!(operations, key, { view, ...context }),
    }),
    ...(original.probedKeys && {
      probedKeys: (history, { view: { workload, view }, ...context }) =>
        workload.probedKeys!(history, { view, ...context }),
    }),
  });
  const changed: Record<string, unknown> = {};
  const { protocols, workloads } = exports;
  // An invalid export is left unchanged, and is reported later.
  for (const name of ['protocol', 'default']) {
    if (validateModule({ protocols: [exports[name]] }) !== undefined) continue;
    changed[name] = protocolAt(exports[name] as Protocol, (fresh) => fresh[name] as Protocol);
  }
  if (protocols !== undefined && validateModule({ protocols }) === undefined) {
    changed.protocols = (protocols as readonly Protocol[]).map((protocol, at) =>
      protocolAt(protocol, (fresh) => (fresh.protocols as readonly Protocol[])[at]!),
    );
  }
  if (workloads !== undefined && validateModule({ workloads }) === undefined) {
    changed.workloads = (workloads as readonly Workload[]).map((workload, at) =>
      workloadAt(workload, (fresh) => (fresh.workloads as readonly Workload[])[at]!),
    );
  }
  return { ...exports, ...changed };
}
