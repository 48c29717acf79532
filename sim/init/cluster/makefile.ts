/** Reads Makefiles and Procfiles as shell scripts. */
import { basename } from 'node:path';

/** The text of a Makefile or a Procfile as a shell script. Other texts stay as they are. */
export function asScript(file: string, text: string): string {
  if (/^Procfile/.test(basename(file))) return text.replace(/^[\w-]+: /gm, '');
  if (!/^makefile$/i.test(basename(file))) return text;
  return text
    .replace(/^(\w+) *[:?]?= *(.*)$/gm, '$1="$2"')
    .replace(/^[\w./-]+:.*$|^\t[@-]*/gm, '')
    .replace(/\$\((\w+)\)|\$(\$)/g, (_, name, dollar) => dollar ?? `\${${name}}`);
}

/** The recipe of each target of a Makefile as a shell script, which begins with the variables of the file. */
export function targetsIn(makefile: string): { readonly name: string; readonly script: string }[] {
  const variables = makefile.match(/^\w+ *[:?]?=.*$/gm) ?? [];
  return [...makefile.matchAll(/^([\w./-]+) *:(?!=).*((?:\n(?:[\t#].*|\r?$))*)/gm)].map(
    ([, name, recipe]) => ({
      name: name!,
      script: asScript('Makefile', [...variables, recipe].join('\n')),
    }),
  );
}
