/** Performs the steps `sql` and `sign` of a scenario. They take no time and no random choices. */
import type { ProcessHost } from '../../world/programs/process-host.ts';
import { localUrls } from '../requests/local-steps.ts';
import type { SignStep, SqlStep } from '../requests/notation.ts';
import { signToken } from '../tokens.ts';

// Node loads this class when it is first used, which must not happen during a run.
const { Response } = globalThis;

/** A failure has the status 500, so that the set-up tries again: a service that has just started may still be creating its tables. */
export async function performLocally(host: ProcessHost, url: string, body: string): Promise<Response> {
  const isSql = url === localUrls.sql;
  try {
    return new Response(JSON.stringify((isSql ? firstRow : signed)(host, JSON.parse(body))));
  } catch (error) {
    const what = isSql ? 'the statement has failed' : 'the token cannot be signed';
    return new Response(`${what}: ${(error as Error).message}`, { status: 500 });
  }
}

function firstRow({ run }: ProcessHost, { sql, service }: SqlStep): unknown {
  const names = [...run.postgres.keys()];
  if (names.length === 0) throw new Error('the scenario has no Postgres');
  const database = run.postgres.get(service ?? names.join());
  if (database === undefined) throw new Error(`write service: ${names.join(', or service: ')}`);
  return (database.queryNow(sql) as unknown[])[0] ?? {};
}

const signed = ({ clock }: ProcessHost, { sign, secret, algorithm }: SignStep) => ({
  token: signToken(sign, clock.now(), secret!, { alg: algorithm! }),
});
