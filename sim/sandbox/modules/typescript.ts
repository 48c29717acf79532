/** Turns a TypeScript file into JavaScript with the same lines and columns. */
import { createRequire } from 'node:module';
import type { TransformFailure } from 'esbuild';
import { inOriginalPlaces } from './layout.ts';
import { SourceError } from './module-error.ts';
import type { Tsconfig } from './tsconfig.ts';

interface Output {
  readonly code: string;
  readonly map: string;
}

/** The part of the TypeScript compiler that is needed here. Type definitions would make it a dependency. */
interface Compiler {
  convertCompilerOptionsFromJson(options: object, folder: string): { readonly options: object };
  transpileModule?(
    text: string,
    how: object,
  ): { readonly outputText: string; readonly sourceMapText: string };
}

export const needsCompiler = (file: string): boolean => /\.([cm]?ts|[jt]sx)$/.test(file);

/**
 * `import` and `export` stay as they are.
 * @throws SourceError
 */
export function withoutTypes(text: string, file: string, options: Tsconfig['options']): string {
  const { code, map } = withDecoratedTypes(text, file, options) ?? stripped(text, file, options);
  return inOriginalPlaces(code, map);
}

function stripped(text: string, file: string, compilerOptions: object): Output {
  // esbuild takes longer to load than most of skerry, and what it made earlier is usually in the cache.
  const { transformSync } = createRequire(import.meta.url)('esbuild') as typeof import('esbuild');
  try {
    return transformSync(text, {
      loader: file.endsWith('x') ? 'tsx' : 'ts',
      target: 'node26',
      supported: { 'import-attributes': true },
      charset: 'utf8',
      sourcemap: 'external',
      sourcesContent: false,
      tsconfigRaw: { compilerOptions },
      logLevel: 'silent',
    });
  } catch (error) {
    const [first] = (error as TransformFailure).errors ?? [];
    if (first?.location == null) throw error;
    throw new SourceError(first.text, file, first.location.line, first.location.column + 1);
  }
}

/**
 * NestJS, TypeORM and others read the types of parameters and fields at run time. Only the TypeScript compiler adds them to a
 * program, so files with decorators pass through the one of their project, if its tsconfig.json asks for the types.
 */
function withDecoratedTypes(text: string, file: string, options: Tsconfig['options']): Output | undefined {
  if (options.emitDecoratorMetadata !== true || !/^\s*@[A-Za-z]/m.test(text)) return undefined;
  // This is called only for its syntax errors, since the compiler would go on in spite of them.
  stripped(text, file, options);
  const ts = compilerFor(file);
  if (ts?.transpileModule === undefined) {
    const advice = 'install typescript@5, or name the compiled program instead';
    throw new SourceError(
      `emitDecoratorMetadata needs a version of TypeScript that can compile individual files: ${advice}`,
      file,
      1,
      1,
    );
  }
  const overrides = {
    module: 'preserve',
    moduleResolution: 'bundler',
    sourceMap: true,
    inlineSourceMap: false,
  };
  const { options: compilerOptions } = ts.convertCompilerOptionsFromJson(
    { target: 'es2022', ...options, ...overrides, importHelpers: false },
    '.',
  );
  // Compilers before version 5.4 do not know `preserve`.
  const esNext = 99;
  const made = ts.transpileModule(text, {
    fileName: file,
    compilerOptions: { module: esNext, ...compilerOptions },
  });
  return { code: made.outputText, map: made.sourceMapText };
}

function compilerFor(file: string): Compiler | undefined {
  for (const from of [file, import.meta.url]) {
    try {
      return createRequire(from)('typescript') as Compiler;
    } catch {
      // TypeScript is not installed in that place.
    }
  }
  return undefined;
}
