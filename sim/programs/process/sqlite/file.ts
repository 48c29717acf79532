import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { refuseInSqlite } from './sql.ts';

/** Notices what a program does to the file of a database, which holds only a note. */
export function followFile({ id, run }: ProcessHost, syscall: string, [from, to]: readonly string[]): void {
  const database = run.sqlite.all.find(({ path, hosts }) => path === from && hosts.has(id));
  if (database === undefined) return;
  if (/^(unlink|rm|rename)$/.test(syscall)) database.path = to;
  else if (/^(read|copyfile|cp)$/.test(syscall)) refuseInSqlite('reading or copying the file of a database');
}
