/** Guesses which operations a violation needs, so that shrinking does not have to remove the others one by one. */
import type { Violation } from '../../check/index.ts';
import type { ScriptedOperation } from '../../scenario/index.ts';

type Operations = readonly ScriptedOperation[];

/** Subsets to try, the smallest first. None is empty or complete. */
export function witnessScripts(script: Operations, violation: Violation | undefined): Operations[] {
  const { operations = [], hosts = [], key, ids = [] } = violation?.about ?? {};
  const isInEvidence = (own: ScriptedOperation) =>
    operations.some(
      ({ client, f, key, value }) =>
        client === own.client &&
        f === own.f &&
        key === own.key &&
        JSON.stringify(value) === JSON.stringify(own.value),
    );
  const isOfKey = (own: ScriptedOperation) =>
    own.key !== undefined && (own.key === key || ids.includes(own.key));
  const isOfClient = (own: ScriptedOperation) => hosts.includes(own.client);
  const filters = [
    isInEvidence,
    (own: ScriptedOperation) => isOfKey(own) && isOfClient(own),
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
