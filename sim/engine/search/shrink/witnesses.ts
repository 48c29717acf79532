/** Guesses which operations a violation needs, so that shrinking does not have to remove the others one by one. */
import type { Violation } from '../../../check/index.ts';
import { same } from '../../../check/plain.ts';
import type { ScriptedOperation } from '../../scenario/index.ts';

type Operations = readonly ScriptedOperation[];

/** The subsets of the script to try, the smallest first. None is empty, and none is the whole script. */
export function witnessScripts(script: Operations, violation: Violation): Operations[] {
  const { operations = [], hosts = [], key, ids = [], sinceUs = [] } = violation.about;
  const isInEvidence = (scripted: ScriptedOperation) =>
    operations.some(
      ({ client, f, key, value, callUs }) =>
        client === scripted.client &&
        // A handler may record another operation than it was asked for, or record it later.
        (callUs === scripted.atUs ||
          (f === scripted.f && key === scripted.key && same(value, scripted.value))),
    );
  const isOfKey = (scripted: ScriptedOperation) =>
    scripted.key !== undefined && (scripted.key === key || ids.includes(scripted.key));
  const isOfClient = (scripted: ScriptedOperation) => hosts.includes(scripted.client);
  // A client has been in its state, such as holding a lock, since its last operation before then.
  const entering = hosts.map((host, at) =>
    script.findLast(({ client, atUs }) => client === host && atUs <= (sinceUs[at] ?? -1)),
  );
  const filters = [
    isInEvidence,
    (scripted: ScriptedOperation) => entering.includes(scripted),
    (scripted: ScriptedOperation) => isOfKey(scripted) && isOfClient(scripted),
    isOfKey,
    isOfClient,
  ];
  const found = new Map<string, Operations>();
  for (const filter of filters) {
    const kept = script.filter(filter);
    if (kept.length > 0 && kept.length < script.length) found.set(JSON.stringify(kept), kept);
  }
  return [...found.values()].sort((left, right) => left.length - right.length);
}
