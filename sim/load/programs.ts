/** The entries of `machines` that run ordinary Node programs, as roles. */
import type { Host } from '../../protocols/host.ts';
import type { Role } from '../../protocols/protocol.ts';
import type { ProgramSpec } from '../scenario/machines/spec.ts';
import type { ProcessHost } from '../world/process-host.ts';
import { loadOnTestedNode } from './self-test.ts';

/**
 * Loads the program of an entry, and the version that it is upgraded to.
 * @param folder the absolute path from which files are named
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadVersions(name: string, spec: ProgramSpec, folder: string) {
  const current = await loadRole(name, spec, folder);
  if (spec.upgrade === undefined) return { role: current.role, modules: [current.module] };
  const env = { ...spec.env, ...spec.upgrade.env };
  const next = await loadRole(name, { ...spec, ...spec.upgrade, env }, folder);
  return { role: upgrading(current.role, next.role), modules: [current.module, next.module] };
}

export async function loadRole(name: string, spec: ProgramSpec, folder: string) {
  const { start, module } = await loadOnTestedNode(spec.run, folder, spec);
  const program = () => (host: Host<never>) =>
    void start(host as ProcessHost, { argv: spec.args, env: spec.env, ...endingOf(spec) });
  const role: Role = {
    prefix: name,
    isNamed: true,
    count: spec.count,
    program,
    sharesDisk: spec.disk === 'shared',
  };
  return { role, module };
}

/** Each machine runs the next version after its first orderly stop. */
const upgrading = (current: Role, next: Role): Role => ({
  ...current,
  program(options) {
    let role = current;
    return (host: Host<never>) => {
      if (role === next) host.log('runs the new version');
      void role.program(options)(host);
      // Stop tasks run in reverse order, and that of the process never returns. So this one is registered last, to run
      // first.
      host.onStop(() => {
        role = next;
      });
    };
  },
});

const endingOf = ({ restartUs, graceUs, mayCrash = false }: ProgramSpec) => ({
  mayCrash,
  ...(graceUs !== undefined && { graceMs: graceUs / 1000 }),
  ...(restartUs !== undefined && { restartMs: restartUs / 1000 }),
});
