/** The job of a worker that prepares the data of databases with migration programs. */
import { catalogue } from '../../../../scenarios/catalogue.ts';
import { DatabaseError } from '../../../programs/databases/engine.ts';
import { ModuleError } from '../../../sandbox/modules/module-error.ts';
import type { JobContext } from '../../../sandbox/threads/job.ts';
import { type MigrationJob, type MigrationResult, planDatabases, prepare } from './preparation.ts';

export async function work(job: MigrationJob, { heartbeat }: JobContext): Promise<MigrationResult> {
  try {
    const context = { ...job, catalogue, heartbeat };
    return await prepare(await planDatabases(context), context);
  } catch (error) {
    if (error instanceof ModuleError) return { problems: error.problems };
    if (error instanceof DatabaseError) return { message: error.message, hint: error.hint };
    throw error;
  }
}
