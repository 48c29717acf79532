/** Gives a database the embedded engine if its real server cannot run on this computer. */
import { engineLimit } from '../../../reports/words/engines.ts';
import type { Terminal } from '../../cli/terminal/terminal.ts';
import { shippedPath } from '../../installation.ts';
import type { UserEdits } from '../../learn/scenario/edits.ts';
import { containerCommands } from '../../services/container.ts';
import { ServiceError } from '../../services/engine.ts';
import { kinds } from '../../services/kinds.ts';
import { engineOverride } from '../engine-override.ts';
import type { Database } from '../reading/environment.ts';
import type { ServiceProject } from '../reading/project.ts';

/** A scenario may be shared, so a database that it already has never loses its real server, and `SKERRY_ENGINE` leaves no trace in it. */
export function withEngines(project: ServiceProject, { document }: UserEdits): ServiceProject {
  const databases = project.databases.map((database) => {
    const wasEmbedded = document.getIn(['machines', database.name, 'engine']) === 'embedded';
    const isNew = !document.hasIn(['machines', database.name]);
    const isEmbedded = engineOverride()
      ? wasEmbedded
      : (isNew || wasEmbedded) && obstacleTo(database) !== undefined;
    return { ...database, isEmbedded };
  });
  return { ...project, databases };
}

/** The databases whose embedded engine is used now. */
export const embeddedIn = ({ databases }: ServiceProject): Database[] =>
  databases.filter(({ isEmbedded }) => (engineOverride() ? engineOverride() === 'embedded' : isEmbedded));

/** Says why the embedded engines are used, what they cannot show, and how to get the real servers. */
export function explainEngines(embedded: readonly Database[], { print, palette }: Terminal): void {
  if (embedded.length === 0) return;
  for (const database of embedded) {
    const { message = 'SKERRY_ENGINE is set to embedded', hint } = obstacleTo(database) ?? {};
    print(`${palette.doubt('?')} ${database.name} uses an embedded engine, because ${message}`);
    print(`  This engine ${engineLimit(database.service)}.`);
    if (hint !== undefined) print(`  For the real server, ${hint}. Then run skerry init again.`);
  }
  print("  skerry's container runs the same scenario with the real servers:");
  for (const command of containerCommands()) print(`    ${palette.command(command)}`);
  print(`  For CI, dev containers and WSL, see ${shippedPath('docs/guides/platforms.md')}`);
  print('');
}

function obstacleTo({ service }: Database): ServiceError | undefined {
  try {
    kinds[service].installed();
    return undefined;
  } catch (error) {
    if (error instanceof ServiceError) return error;
    throw error;
  }
}
