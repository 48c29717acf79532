/** The job of a worker that prepares the data of a service with migration programs. */
import { catalogue } from '../../scenarios/catalogue.ts';
import { ModuleError } from '../loader/module-error.ts';
import { ServiceError } from '../services/engine.ts';
import type { JobContext } from '../threads/job.ts';
import { type MigrationJob, type MigrationResult, prepareImage } from './services.ts';

export async function work(
  { name, spec, folder }: MigrationJob,
  { heartbeat }: JobContext,
): Promise<MigrationResult> {
  try {
    const image = await prepareImage(name, spec, {
      folder,
      catalogue,
      heartbeat,
    });
    return { image };
  } catch (error) {
    if (error instanceof ModuleError) return { problems: error.problems };
    if (error instanceof ServiceError) return { message: error.message, hint: error.hint };
    throw error;
  }
}
