/** Lets the workload of a contract call the objects that a test has returned, as it calls the functions of programs. */

import { propertiesOf } from '../../check/plain.ts';
import { returnMs } from '../../engine/scenario/called-functions.ts';
import { signatures } from '../../engine/scenario/signatures.ts';
import { inTurnOf } from '../../engine/world/machines/timers.ts';
import type { Exporter } from '../../engine/world/programs/exported.ts';
import { type Handles, type HandleTarget, invoke, resolveTarget } from './handles.ts';
import type { ObjectMachine, RunningObject } from './running-object.ts';
import { asOutcomeOfCaller } from './transport.ts';

/** What one machine offers: the members of a whole object, or single methods and constants by their names. */
export interface Offer {
  readonly objects: HandleTarget[];
  readonly members: Map<string, HandleTarget | { readonly value: unknown }>;
}

/**
 * What each machine offers, if a test has returned these.
 * @param returned handles, or plain objects that consist of methods of handles, and of constants
 * @throws TypeError if they are anything else
 */
export function offersIn(returned: readonly unknown[], handles: Handles): Map<ObjectMachine, Offer> {
  const offers = new Map<ObjectMachine, Offer>();
  const offerOf = ({ owner, origin }: HandleTarget) => {
    if (origin !== undefined)
      throw new TypeError(`a workload cannot call what a method has returned: ${howToReturn}`);
    return offers.get(owner) ?? offers.set(owner, { objects: [], members: new Map() }).get(owner)!;
  };
  for (const entry of returned) {
    const whole = handles.targetOf(entry);
    if (whole !== undefined) offerOf(whole).objects.push(whole);
    const fields = whole === undefined ? Object.entries(propertiesOf(entry)) : [];
    const constants = fields.filter(([, value]) => typeof value !== 'function');
    for (const [name, value] of fields.filter(([, value]) => typeof value === 'function')) {
      const method = handles.targetOf(value);
      if (method === undefined)
        throw new TypeError(`the function ${name} belongs to no machine: ${howToReturn}`);
      const { members } = offerOf(method);
      members.set(name, method);
      for (const [key, constant] of constants) members.set(key, { value: constant });
    }
  }
  if (offers.size === 0)
    throw new TypeError(`the test has returned nothing for its workload to call: ${howToReturn}`);
  return offers;
}

/** Has each client stay with one of the things that a test has returned, for all the methods which that has. */
export const homesOf =
  (returned: readonly unknown[], handles: Handles) =>
  (client: number, name: string): string | undefined => {
    const homes = returned.flatMap(
      (entry) => handles.targetOf(propertiesOf(entry)[name])?.owner.machine.id ?? [],
    );
    return homes[client % homes.length];
  };

/** @param names those of which a workload needs one */
export const lackOfMember = (names: readonly string[]) => ({
  message: `the workload needs ${names.map((name) => (name in signatures ? `${name}(${signatures[name]!.parameters.join(', ')})` : name)).join(' or ')}, but nothing that the body has returned has it`,
  hint: "add it to the object in the machine's closure",
});

const howToReturn =
  "return the handles from sim.machines, and write any adapter inside the machine's closure";

export function exporterOf(running: RunningObject, { objects, members }: Offer): Exporter {
  const { incarnation, host, object } = running;
  const memberOf = (name: string) =>
    members.get(name) ??
    objects
      .map((whole) => ({ ...whole, path: [...whole.path, name] }))
      .find((target) => resolveTarget(target, object) !== undefined);
  const exported = (name: string): unknown => {
    const member = memberOf(name);
    return member && ('owner' in member ? resolveTarget(member, object) : member.value);
  };
  const waiting = new Set<(error: unknown) => void>();
  void incarnation.ended.then(() => {
    for (const fail of waiting) fail(new Error('its machine crashed'));
  });
  return {
    get isRunning() {
      return incarnation.alive;
    },
    reportsLoss: ((exported('acquire') as (() => unknown) | undefined)?.length ?? 0) > 1,
    signalPlaceOf: () => undefined,
    exported,
    find: (name) =>
      typeof exported(name) === 'function'
        ? (...args) => invoke(memberOf(name) as HandleTarget, object, args)
        : undefined,
    run: (caller, task) =>
      new Promise((resolve, reject) => {
        const settle = (action: () => void) => waiting.delete(fail) && caller.clock.after(returnMs, action);
        const fail = (error: unknown) => settle(() => reject(asOutcomeOfCaller(error)));
        waiting.add(fail);
        if (!incarnation.alive) fail(new Error('its machine crashed'));
        inTurnOf(incarnation, 0, () => {
          (async () => task())().then(
            (result) => incarnation.alive && settle(() => resolve(result)),
            (error) => incarnation.alive && fail(error),
          );
        });
      }),
    sleep: (ms) => host.clock.sleep(ms),
  };
}
