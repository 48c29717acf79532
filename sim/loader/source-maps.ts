/** Lets stack traces name the sources of a program that its authors have compiled themselves. */
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';

/** Node ignores the source maps of scripts, but remembers those of code that is given to `eval`, under the name that it states. */
export function registerSourceMap(file: string, text: string): void {
  const url = /^\/\/# sourceMappingURL=(\S+)\s*$/m.exec(
    text.slice(text.lastIndexOf('//# sourceMappingURL=')),
  )?.[1];
  if (url === undefined) return;
  runInThisContext('process').setSourceMapsEnabled(true);
  runInThisContext('eval')(`//# sourceURL=${pathToFileURL(file)}\n//# sourceMappingURL=${url}`);
}
