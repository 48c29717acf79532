/** Performs the steps `sql` and `sign` of a scenario. */
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { localUrls } from '../requests/local-steps.ts';
import type { SignStep, StatementStep } from '../requests/notation.ts';
import { signToken } from '../servers/tokens.ts';

// Node loads this class when it is first used, which must not happen during a run.
const { Response } = globalThis;

/**
 * Performs an `sql` or `sign` step and returns the result as a response. Failures get status 500 so that the set-up retries them: an application
 * that has just started may still be creating its tables.
 */
export async function performLocally(host: ProcessHost, url: string, body: string): Promise<Response> {
  const isSql = url === localUrls.sql;
  try {
    return new Response(JSON.stringify(await (isSql ? firstRow : signed)(host, JSON.parse(body))));
  } catch (error) {
    const what = isSql ? 'the statement has failed' : 'the token cannot be signed';
    return new Response(`${what}: ${(error as Error).message}`, { status: 500 });
  }
}

async function firstRow({ run, clock }: ProcessHost, { sql, service }: StatementStep): Promise<unknown> {
  const names = [...run.postgres.keys()];
  if (names.length === 0) throw new Error('the scenario has no Postgres');
  const database = run.postgres.get(service ?? names.join());
  if (database === undefined) throw new Error(`write service: ${names.join(', or service: ')}`);
  // The query resolves during one of the database's simulated events. `sleep(0)` makes the client resume in an event of its own.
  const rows = await database.query(sql).finally(() => clock.sleep(0));
  return (rows as unknown[])[0] ?? {};
}

const signed = ({ clock }: ProcessHost, { sign, secret, algorithm = 'HS256' }: SignStep) => ({
  token: signToken(sign, clock.now(), secret!, { alg: algorithm }),
});
