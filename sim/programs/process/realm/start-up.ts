/**
 * Which global variables and which functions of `process` are Node's own. A look at the real objects does not tell, because test
 * runners and packages add theirs. Node's are those that the scripts which start Node name.
 */
import { runInNewContext } from 'node:vm';
import { mainGlobal } from '../../../sandbox/guards/main-realm.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';

export interface OwnNames {
  /** The global variables that every context has. */
  readonly language: readonly string[];
  /** The global variables that Node adds. */
  readonly globals: readonly string[];
  /** The public functions of `process`. */
  readonly process: readonly string[];
}

let names: OwnNames | undefined;

export function ownNames(): OwnNames {
  if (names !== undefined) return names;
  const { builtinIds, natives } = nodeInternals().binding('builtins');
  const ids = (builtinIds as string[]).filter((id) =>
    /^internal\/(bootstrap\/|process\/pre_execution)/.test(id),
  );
  const source = ids.map((id) => natives[id]).join();
  // Not the names of modules, as in `require('fs')`: `node -e` makes global variables of them.
  const quoted = new Set(source.match(/(?<!\()'\w+'/g));
  const language: string[] = runInNewContext('Object.getOwnPropertyNames(globalThis)');
  names = {
    language,
    globals: Object.getOwnPropertyNames(mainGlobal).filter(
      (name) => !language.includes(name) && quoted.has(`'${name}'`),
    ),
    process: Object.entries(Object.getOwnPropertyDescriptors(mainGlobal.process))
      .filter(([name, { value }]) => typeof value === 'function' && !name.startsWith('_'))
      .flatMap(([name]) => (source.includes(`process.${name} =`) ? name : [])),
  };
  return names;
}
