/** Gives a database the embedded engine if its real server cannot run on this computer. */

import type { DataMap } from '../../../sim/engine/scenario/notation/source.ts';
import type { Database } from '../../../sim/init/reading/environment.ts';
import type { ApplicationProject } from '../../../sim/init/reading/project.ts';
import { DatabaseError } from '../../../sim/programs/databases/engine.ts';
import { kinds } from '../../../sim/programs/databases/kinds.ts';
import { engineOverride } from '../../../sim/sweep/load/engine-override.ts';

/**
 * Decides which databases use the embedded engine. A scenario may be shared, so its existing databases never switch to that engine, and
 * `SKERRY_ENGINE` is not saved in it.
 */
export function withEngines(
  project: ApplicationProject,
  machines: Readonly<Record<string, DataMap>>,
): ApplicationProject {
  const databases = project.databases.map((database) => {
    const wasEmbedded = machines[database.name]?.engine === 'embedded';
    const isNew = !(database.name in machines);
    const isEmbedded = engineOverride()
      ? wasEmbedded
      : (isNew || wasEmbedded) && obstacleTo(database) !== undefined;
    return { ...database, isEmbedded };
  });
  return { ...project, databases };
}

/** The databases whose embedded engine is used now. */
export const embeddedIn = ({ databases }: ApplicationProject): Database[] =>
  databases.filter(({ isEmbedded }) => (engineOverride() ? engineOverride() === 'embedded' : isEmbedded));

/** Why the real server of a database cannot run on this computer. */
export function obstacleTo({ service }: Database): DatabaseError | undefined {
  try {
    kinds[service].installed();
    return undefined;
  } catch (error) {
    if (error instanceof DatabaseError) return error;
    throw error;
  }
}
