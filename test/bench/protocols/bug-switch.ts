/**
 * Lets a benchmark switch a known bug off in the middle of a run. The switch is global, because each protocol is loaded with its own copy
 * of this file.
 */
const shared = globalThis as { isKnownBugOn?: (() => boolean) | undefined };

export const isBugOn = (): boolean => shared.isKnownBugOn?.() ?? true;

/** Whether the faulty code of the bug `name` is to run now. `chosen` is the protocol's option `bug`. */
export const isPlanted = <Bug extends string>(chosen: Bug, name: NoInfer<Bug>): boolean =>
  chosen === name && isBugOn();

/** @param isOn is asked whenever a machine is about to run faulty code */
export async function withBugSwitch<Result>(
  isOn: () => boolean,
  run: () => Promise<Result>,
): Promise<Result> {
  shared.isKnownBugOn = isOn;
  try {
    return await run();
  } finally {
    shared.isKnownBugOn = undefined;
  }
}
