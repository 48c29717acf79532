/** The files of a program. Each is read, translated and compiled once, however many processes run it. */

import { readFileSync } from 'node:fs';
import { dirname, extname } from 'node:path';
import { Script } from 'node:vm';
import { isInPackage } from '../../platform/paths.ts';
import { decoded } from '../../platform/text.ts';
import { unguarded } from '../guards/guards.ts';
import { rememberedSync } from './cache.ts';
import { patched } from './patches.ts';
import { Resolver } from './resolver.ts';
import { registerSourceMap, sourceMapForDebugger } from './source-maps.ts';
import { type Interface, mayImport, names, type Translated, translate } from './syntax.ts';
import { needsCompiler, withoutTypes } from './typescript.ts';

/** The text of a function around the body of a module, and that text compiled. */
export interface Compiled {
  readonly file: string;
  readonly text: string;
  /** The length of what precedes the body. */
  readonly headLength: number;
  readonly script: Script;
}

/** The parameters of a CommonJS module. */
export const commonJsNames = 'exports, require, module, __filename, __dirname';
const commonJsName = new RegExp(`\\b(${commonJsNames.replaceAll(', ', '|')}|eval)\\b`);

/** One JavaScript or TypeScript file. */
export class SourceFile {
  readonly file: string;
  readonly folder: string;
  /** The text as it was written. */
  readonly text: string;
  /** The text as JavaScript, with the same lines and columns. */
  readonly code: string;
  /** What the module imports and exports. Absent for CommonJS. */
  readonly interface: Interface | undefined;
  /** Whether the file is TypeScript, which may import types, and may use `require` next to `import`. */
  readonly isTyped: boolean;
  /** Whether the file is TypeScript that a compiler would turn into CommonJS. Its imports then behave like `require`. */
  readonly isLikeCommonJs: boolean;
  /** Whether the text mentions `import.meta`, or the CommonJS variables. Creating these costs more than running a small module. */
  readonly mentionsMeta: boolean;
  readonly mentionsCommonJs: boolean;
  readonly #body: string;
  readonly #compiled = new Map<string, Compiled>();

  /** @throws SourceError */
  constructor(file: string, text: string, code: string, format: Format) {
    this.file = file;
    this.folder = dirname(file);
    this.text = text;
    this.code = code;
    this.isTyped = needsCompiler(file);
    this.isLikeCommonJs = this.isTyped && format !== 'module';
    this.mentionsMeta = code.includes('import.meta');
    this.mentionsCommonJs = commonJsName.test(code);
    const ownFormat = this.isTyped ? 'either' : format;
    const { body, interface: found } = this.#plain(ownFormat) ?? translated(code, file, ownFormat);
    this.#body = body;
    this.interface = found;
  }

  /** The function of a CommonJS module, inside one that takes `import` and the names in `scope`. */
  asCommonJs(scope = '', body = this.#body): Compiled {
    return this.compile(
      `(function (${names.import}, ${scope}) { return function (${commonJsNames}) { `,
      body,
    );
  }

  /** @param head a single line of code that opens two nested functions */
  compile(head: string, body = this.#body): Compiled {
    let compiled = this.#compiled.get(head);
    if (compiled === undefined) {
      const { file } = this;
      const text = `${head}${body}\n} })`;
      const script = new Script(text + sourceMapForDebugger(file, this.text), {
        filename: file,
        columnOffset: -head.length,
      });
      compiled = { file, text, headLength: head.length, script };
      this.#compiled.set(head, compiled);
    }
    return compiled;
  }

  /** Every form in which the file was compiled. */
  get compiled(): Compiled[] {
    return [...this.#compiled.values()];
  }

  /** Skips translation for plain CommonJS, which most files are. V8 recognises it much faster than a parser written in JavaScript. */
  #plain(format: Format): Translated | undefined {
    if (format === 'module' || mayImport(this.code)) return undefined;
    try {
      this.asCommonJs('', this.code);
      return { body: this.code };
    } catch {
      return undefined;
    }
  }
}

type Format = Parameters<typeof translate>[2];

/** In a file that also uses `import`, TypeScript's `export =` has to become an export of an ES module. */
const withExportAssignment = (code: string, text: string): string =>
  /^export\s*=/m.test(text) && /^\s*import[\s{*]/m.test(code)
    ? `${code}\n;const __assigned = module.exports; export { __assigned as default, __assigned as 'module.exports' };`
    : code;

const translated = (code: string, file: string, format: Format): Translated =>
  rememberedSync('module', format + code, () => translate(code, file, format));

/** The last version of each file that this thread has compiled. Tests load the same program again and again. */
const latest = new Map<string, { readonly settings: string; readonly source: SourceFile }>();

/** Caches each file when it is first read, so that all runs see the same code. */
export class SourceFiles {
  readonly resolver = new Resolver();
  readonly #texts = new Map<string, string>();
  readonly #sources = new Map<string, SourceFile>();

  /** The content of a file. */
  text(file: string): string {
    let text = this.#texts.get(file);
    if (text === undefined) {
      text = unguarded(() => decoded(readFileSync(file)));
      this.#texts.set(file, text);
    }
    return text;
  }

  isTextOf(file: string, text: string): boolean {
    return this.#texts.get(file) === text;
  }

  /** @throws SourceError */
  get(file: string): SourceFile {
    let source = this.#sources.get(file);
    if (source === undefined) {
      source = this.fromText(file, this.text(file));
      this.#sources.set(file, source);
    }
    return source;
  }

  /** The files that have been loaded so far. */
  get all(): SourceFile[] {
    return [...this.#sources.values()];
  }

  /** Lets other JavaScript take the place of a file. */
  replace({ file, text }: SourceFile, code: string): void {
    this.#sources.set(file, new SourceFile(file, text, code, this.#formatOf(file)));
  }

  /**
   * Creates a module from a text that is not on the real disk, or differs from the file there.
   * @throws SourceError
   */
  fromText(file: string, text: string): SourceFile {
    return unguarded(() => {
      const format = this.#formatOf(file);
      const options = needsCompiler(file)
        ? (this.resolver.tsconfigAround(dirname(file))?.options ?? {})
        : undefined;
      const settings = JSON.stringify([format, extname(file), options]);
      const known = latest.get(file);
      if (known?.settings === settings && known.source.text === text) return known.source;
      const plain = patched(file, text.replace(/^#!/, '//'));
      const code = options
        ? withExportAssignment(
            rememberedSync('code', settings + text, () => withoutTypes(plain, file, options)),
            text,
          )
        : plain;
      const source = new SourceFile(file, text, code, format);
      if (options === undefined && !isInPackage(file)) registerSourceMap(file, text);
      latest.set(file, { settings, source });
      return source;
    });
  }

  #formatOf(file: string): Format {
    if (/\.m[jt]s$/.test(file)) return 'module';
    if (/\.c[jt]s$/.test(file)) return 'commonjs';
    // `require` treats a file without an extension as CommonJS, whatever its package says.
    if (extname(file) === '') return 'either';
    const type = this.resolver.packageAround(dirname(file))?.manifest.type;
    return type === 'module' || type === 'commonjs' ? type : 'either';
  }
}

/** What kind of module a resolved name stands for. */
export function kindOf(file: string): 'builtin' | 'json' | 'addon' | 'code' {
  if (file.startsWith('node:')) return 'builtin';
  if (file.endsWith('.json')) return 'json';
  return file.endsWith('.node') ? 'addon' : 'code';
}
