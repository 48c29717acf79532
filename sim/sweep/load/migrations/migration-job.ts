/** The job of a worker that prepares the data of services with migration programs. */
import { catalogue } from '../../../scenarios/catalogue.ts';
import { ModuleError } from '../../modules/module-error.ts';
import { ServiceError } from '../../services/engine.ts';
import type { JobContext } from '../../threads/job.ts';
import { type MigrationJob, type MigrationResult, planServices, prepare } from './preparation.ts';

export async function work(job: MigrationJob, { heartbeat }: JobContext): Promise<MigrationResult> {
  try {
    const context = { ...job, catalogue, heartbeat };
    return await prepare(await planServices(context), context);
  } catch (error) {
    if (error instanceof ModuleError) return { problems: error.problems };
    if (error instanceof ServiceError) return { message: error.message, hint: error.hint };
    throw error;
  }
}
