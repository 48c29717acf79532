/** The steps of a command that compile on the real machine. A script stands in for the compiler. */
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { compileLeadingSteps } from '../../../sim/programs/linux/command/compilers.ts';
import { inProject } from '../../init/projects.ts';

const withCompiler = (script: string, check: (compile: (command: string) => string) => void) =>
  inProject({ '../cc': `#!/bin/sh\n${script}`, 'main.c': '', '../include/store.h': '' }, () => {
    chmodSync('../cc', 0o755);
    check((command) => compileLeadingSteps(command, process.cwd()));
  });

describe.skipIf(process.platform === 'win32')('leading steps that compile (needs sh)', () => {
  test('they are taken out, and only run again once a source has changed or their output is gone', () =>
    withCompiler('printf x >> count; : > server', (compile) => {
      const countAfterLoad = () => {
        expect(compile("../cc -I../include main.c -o server && ./server 'a b'")).toBe("./server 'a b'");
        return readFileSync('count', 'utf8').length;
      };
      expect([countAfterLoad(), countAfterLoad()]).toEqual([1, 1]);
      writeFileSync('../include/store.h', 'int size;');
      expect(countAfterLoad()).toBe(2);
      rmSync('server');
      expect(countAfterLoad()).toBe(3);
      writeFileSync('libstore.so', '');
      expect(countAfterLoad()).toBe(4);
    }));

  test('two commands that make classes do not cause each other to run again', () =>
    withCompiler('printf x >> count; echo "$1" > "$1.class"', (compile) => {
      const countAfterLoad = () => {
        for (const name of ['Server', 'Client']) compile(`../cc ${name} && java ${name}`);
        return readFileSync('count', 'utf8').length;
      };
      expect([countAfterLoad(), countAfterLoad()]).toEqual([2, 2]);
      writeFileSync('main.c', 'int size;');
      expect([countAfterLoad(), countAfterLoad()]).toEqual([4, 4]);
      rmSync('Server.class');
      expect([countAfterLoad(), countAfterLoad()]).toEqual([5, 5]);
    }));

  test.each([
    './server && ../cc main.c && ./a.out',
    '../cc main.c',
    '../cc main.c || ./server',
    '../cc $(ls) && ./a.out',
    '../cc main.c > log && ./a.out',
    'bin/cc main.c && ./a.out',
  ])('%s stays as it is', (command) =>
    withCompiler('exit 1', (compile) => expect(compile(command)).toBe(command)),
  );

  test("a failure shows the compiler's first error", () =>
    withCompiler('printf "a warning\\nmain.c:1: error: no main\\n" >&2; exit 1', (compile) => {
      expect(() => compile('../cc main.c && ./a.out')).toThrow(
        '../cc main.c has failed:\nmain.c:1: error: no main',
      );
      expect(() => compile('gcc-1 main.c && ./a.out')).toThrow('there is no gcc-1 in PATH');
    }));
});
