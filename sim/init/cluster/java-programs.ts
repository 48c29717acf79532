/** The commands that start a program in Java. They run as they are written, so the project must have been built. */
import { basename, resolve } from 'node:path';
import { shellWord } from '../../platform/shell.ts';
import type { LinuxPrograms } from './linux-program.ts';
import { words } from './words.ts';

/** The options of `java` whose value is the next word. That of `-jar` is the program itself. */
const optionWithValue = /^(-cp|-classpath|--class-path|-p|--module-path|--add-\w+)$/;

export const javaPrograms: LinuxPrograms = {
  servers: [],
  programOf([command = '', ...rest], folder) {
    const at = rest.findIndex(
      (word, index) => !word.startsWith('-') && !optionWithValue.test(rest[index - 1] ?? ''),
    );
    if (basename(command) !== 'java' || at < 0) return undefined;
    const main = basename(rest[at]!).replace(/\.(java|jar)$/, '');
    if (words.notNode.test(main.replace(/(?<=[a-z])(?=[A-Z])/g, '-'))) return undefined;
    return {
      run: ['java', ...rest.slice(0, at + 1)].map(shellWord).join(' '),
      entry: resolve(folder, `${main}.java`),
      args: rest.slice(at + 1),
      env: {},
    };
  },
};
