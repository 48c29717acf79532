/**
 * NestJS, TypeORM and others read the types of parameters and fields at run time. Only the TypeScript compiler adds them to a program,
 * so files with decorators pass through the one of their project.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';

/** The part of the TypeScript compiler that is needed here. Type definitions would make it a dependency. */
interface Compiler {
  readonly sys: { fileExists(path: string): boolean };
  readonly ModuleKind: { readonly ESNext: number };
  findConfigFile(folder: string, exists: (path: string) => boolean): string | undefined;
  getParsedCommandLineOfConfigFile(
    file: string,
    options: object,
    host: object,
  ): { readonly options: { readonly emitDecoratorMetadata?: boolean } } | undefined;
  transpileModule?(text: string, how: object): { readonly outputText: string };
}

/** Adds the types to a TypeScript file, if its `tsconfig.json` asks for them. */
export function withDecoratedTypes(text: string, file: string): string {
  if (!/\.[cm]?ts$/.test(file) || !/^\s*@[A-Za-z]/m.test(text)) return text;
  const ts = compilerFor(file);
  const config = ts?.findConfigFile(dirname(file), ts.sys.fileExists);
  if (ts === undefined || config === undefined) return text;
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic() {} };
  const { options } = ts.getParsedCommandLineOfConfigFile(config, {}, host) ?? {};
  if (options?.emitDecoratorMetadata !== true) return text;
  if (ts.transpileModule === undefined) {
    throw new Error(
      'this version of TypeScript cannot compile single files: name the compiled program instead',
    );
  }
  const compilerOptions = {
    ...options,
    module: ts.ModuleKind.ESNext,
    moduleResolution: undefined,
    sourceMap: false,
    inlineSourceMap: true,
    inlineSources: true,
  };
  return ts.transpileModule(text, { fileName: file, compilerOptions }).outputText;
}

function compilerFor(file: string): Compiler | undefined {
  try {
    return createRequire(file)('typescript') as Compiler;
  } catch {
    return undefined;
  }
}
