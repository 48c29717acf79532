/** The programs that run beside the service in a draft: whether they stay up, and what happens to one that does not. */

import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { ApplicationProject } from '../../../sim/init/reading/project.ts';
import type { DirectedWorld } from '../../races/lab/directed-world.ts';
import type { TriedDraft } from './tried.ts';

/** How long the other programs get to start. They may exit a few times while what they need is starting. */
export const companionStartUs = 5_000_000;
/** How long to watch the programs for an exit. Client libraries keep trying to connect for a while before they give up. */
const watchUs = 15_000_000;

/** The first of these programs that keeps exiting, or that only listens where no other machine can reach it. */
export async function failingCompanion(
  world: Pick<DirectedWorld, 'sleep'>,
  companions: readonly Machine[],
): Promise<Machine | undefined> {
  if (companions.length === 0) return undefined;
  const before = companions.map(({ boots }) => boots);
  await world.sleep(watchUs);
  return companions.find(
    ({ up, boots, listened }, at) =>
      !up ||
      boots !== before[at] ||
      (listened.length > 0 && listened.every(({ address }) => address !== undefined)),
  );
}

/** The draft without the companion that has not started, so that the others can still be tested. Undefined if there is none. */
export function withoutFailedCompanion({ project, trial }: TriedDraft): ApplicationProject | undefined {
  const failed = project.companions.find(({ name }) => name === trial?.entry);
  if (failed === undefined || trial?.port !== undefined) return undefined;
  const { stdout = [], stderr = [], crash = [] } = trial?.health ?? {};
  const output = [...stdout, ...stderr, ...crash];
  const lastWords =
    output.findLast((line) => /^\S*Error\b/.test(line)) ?? output.findLast((line) => /^[^\s}]/.test(line));
  const reason = trial?.unsupported
    ? `it needs ${trial.unsupported.capability}, which is not simulated`
    : `${failed.run} does not keep running${lastWords ? `: ${lastWords}` : ''}`;
  return {
    ...project,
    companions: project.companions.filter((other) => other !== failed),
    omitted: [...project.omitted, { name: failed.name, reason, isNeeded: true }],
  };
}
