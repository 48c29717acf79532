/** The operations of a script that belong together, such as an acquire and its release. Without its partner, one may fail a correct system. */
import type { ScriptedOperation } from '../../scenario/index.ts';

type Operations = readonly ScriptedOperation[];

/** The groups of a script, and each other operation by itself, in the order in which they begin. */
export const groupsOf = (script: Operations): Operations[] => [
  ...Map.groupBy(script, (operation) => operation.group ?? operation).values(),
];

/**
 * The wanted operations of a script, together with those that they need.
 * @param mayCutOff whether a group may end early. If so, an operation only needs the earlier ones of its group
 */
export function withPartners(script: Operations, wanted: Operations, mayCutOff: boolean): Operations {
  const isWanted = new Set(wanted);
  const needed = groupsOf(script).flatMap((group) => {
    const last = group.findLastIndex((operation) => isWanted.has(operation));
    return last < 0 || mayCutOff ? group.slice(0, last + 1) : group;
  });
  return only(script, needed);
}

/** The script with only those groups whose first operation is due at a wanted time. */
export const groupsBeginning = (script: Operations, isWanted: (atUs: number) => boolean): Operations =>
  only(
    script,
    groupsOf(script)
      .filter(([first]) => isWanted(first!.atUs))
      .flat(),
  );

/** These operations, in the order of the script. */
export function only(script: Operations, kept: Operations): Operations {
  const isKept = new Set(kept);
  return script.filter((operation) => isKept.has(operation));
}
