/** Names a method that a workload calls and the client library of a protocol lacks. That is a mistake in the scenario, not a bug to shrink. */

import { listed } from '../../../check/names/nearest.ts';
import { missingMethod } from '../../scenario/catalogue/implemented.ts';
import type { Workload } from '../../scenario/catalogue/workload.ts';
import type { World } from '../../world/world.ts';

/**
 * Gives a client a stand-in for each method that it lacks, which ends the run when it is called.
 * @param used what the workload is certain to use. If any of that is missing, the run ends at once
 */
export function withStandIns<Client>(
  client: Client,
  { name, needs, calls = [] }: Workload,
  used: readonly string[],
  world: World,
): Client {
  const whole = (client ?? {}) as Parent;
  const refuse = (paths: readonly string[]) => {
    const uses = paths.map((path) => (calls.includes(path) ? `the method ${path}` : `the property ${path}`));
    const message = `the workload "${name}" needs ${listed(uses)}, which the protocol's ${needs.name} client does not have`;
    const error = missingMethod(message);
    // Record the error as well as throwing it, because the workload or the protocol might catch it.
    world.observers.failure ??= { error };
    throw error;
  };
  const missing = used.filter(
    (path) =>
      path.split('.').reduce<unknown>((parent, key) => (parent as Parent | undefined)?.[key], whole) ===
      undefined,
  );
  if (missing.length > 0) refuse(missing);
  for (const path of calls) {
    const keys = path.split('.');
    const method = keys.pop()!;
    let parent = whole;
    for (const key of keys) parent = (parent[key] ?? added(parent, key, {})) as Parent;
    if (typeof parent[method] === 'function') continue;
    const standIn = () => refuse([path]);
    added(parent, method, Object.assign(standIn, { isStandIn: true }));
  }
  return calls.length > 0 ? (whole as Client) : client;
}

type Parent = Record<string, unknown>;

/** A frozen client stays as it is, and calling the method then throws a `TypeError`. */
function added(parent: Parent, key: string, value: unknown): unknown {
  Reflect.defineProperty(parent, key, { value, configurable: true, writable: true });
  return value;
}
