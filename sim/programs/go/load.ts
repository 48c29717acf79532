/** Runs Go programs on simulated hosts. */
import { readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { compileFunction } from 'node:vm';
import { relativePath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { type GoLaunch, nativeBuildAdvice, shownNameOf } from '../commands/go.ts';
import type { LoadedProgram } from '../process/process.ts';
import { Project } from '../process/project.ts';
import { buildGo, type GoBinary } from './build/build.ts';
import { InstancePool } from './process/instance-pool.ts';
import { type GoProgram, startGoProcess } from './process/process.ts';

/** What `wasm_exec.js` uses without naming `globalThis`. */
const glueGlobals = ['fs', 'crypto', 'Date', 'performance'];

type Code = Pick<GoProgram, 'borrowInstance' | 'evaluateGlue'>;

/** By the file of a binary. All machines and runs of a thread share its code, which V8 optimises as it goes. */
const prepared = new Map<string, Code & { readonly hash: string }>();

/** Each thread has its own. The limit is enough for a cluster of large programs. */
const instances = new InstancePool(512 * 2 ** 20);

function codeOf({ file, hash, glue }: GoBinary): Code {
  if (prepared.get(file)?.hash !== hash) {
    const bytes = readFileSync(file);
    const evaluate = compileFunction(glue, ['globalThis', ...glueGlobals], { filename: 'node:wasm_exec' });
    let module: object | undefined;
    prepared.set(file, {
      hash,
      borrowInstance(imports) {
        module ??= new (globalThis as Untyped).WebAssembly.Module(bytes) as object;
        return instances.borrow(module, imports);
      },
      evaluateGlue: (globals: Untyped) => evaluate(globals, ...glueGlobals.map((name) => globals[name])),
    });
  }
  return prepared.get(file)!;
}

/**
 * Builds and prepares a program, without running it.
 * @throws CommandError Go is missing, or the program does not compile
 */
export async function loadGoProgram({ target, place, ...launch }: GoLaunch): Promise<LoadedProgram> {
  const binary = await buildGo(target);
  // A worker may load the program again by this path.
  const file = join(target.folder, target.packages.find((name) => name.endsWith('.go')) ?? '');
  const project = new Project(file, place.folder, place.root);
  const program = {
    name: shownNameOf(target),
    advice: `put that code behind //go:build !js, or, ${nativeBuildAdvice(target.name)}`,
    binary,
    project,
    ...codeOf(binary),
  };
  const directory = project.pathOf(place.folder);
  // The name of the real folder must not affect a run.
  const executable = `/usr/local/bin/${basename(target.name, '.go').replace(/^\.*$/, 'main')}`;
  return {
    start: (host, options) =>
      startGoProcess(program, host, {
        ...options,
        argv: [executable, ...launch.args, ...options.argv],
        env: { ...launch.defaults, ...launch.env, ...options.env },
        directory,
      }),
    filesUsed: () => project.filesUsed(),
    module: {
      file,
      sources: () => [],
      hash: sha256(JSON.stringify([binary.hash, launch, directory])),
      modules: binary.ownFiles.map((path) => relativePath(dirname(file), path)).sort(),
      mutants: [],
      builds: { [target.name]: { compiler: binary.version, hash: binary.hash } },
    },
  };
}
