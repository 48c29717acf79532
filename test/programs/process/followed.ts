/** Runs in which a test takes part in the log of accesses. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { RunHooks } from '../../../sim/engine/run/options.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../load.ts';
import { projectOf } from './projects.ts';

/** Loads a scenario, and returns a function that runs its first seed. `prepare` is called before the first event. */
export async function followed(scenario: object, files: Record<string, string> = {}, packages?: string) {
  const folder = projectOf({ 'scenario.yaml': { schema: 1, name: 'followed', ...scenario }, ...files });
  if (packages !== undefined) symlinkSync(packages, join(folder, 'node_modules'));
  const loading = await loadScenario(join(folder, 'scenario.yaml'));
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { loaded } = loading;
  return async ({ record = false, prepare = (_: World) => {} } = {}) => {
    const hooks: RunHooks = {
      observer({ world }) {
        world.programs.accesses.isFollowing = true;
        prepare(world);
        return () => world;
      },
    };
    const outcome = await runGuarded(loaded.scenario, '1', loaded.catalogue, {
      record: record ? 'full' : 'lean',
      ...hooks,
    });
    const world = outcome.observed as World;
    return { outcome, world, log: world.programs.accesses.log, trace: outcome.record?.trace ?? [] };
  };
}
