/** Tells from a command which code it runs. */
import { isCommand, isSourcePath } from '../machines/command.ts';

/** The executables whose arguments name the code, and the words that may stand between the two. */
const launcher =
  /^(node(js|mon)?|tsx|ts-node|bun|deno|npx|p?npm|yarn|go|cargo|(python|pypy|ruby|perl|php|lua)[\d.]*|java|dotnet|(ba|da)?sh|env|exec|run|workspace)$/;
/** The options of launchers whose values are not the program: modules that Node loads first, and the class path of Java. */
const otherValues = /\s(-r|--require|--import|--(experimental-)?loader|--env-file|-cp|-classpath)[ =]\S+/g;
/** The options that select one package of a project. They may also follow the name of a script. */
const packageOption = /\s(?:-[wp]|--workspace|--filter|--prefix|--package|--bin)[ =](\S+)/;

const isLauncher = (word: string): boolean => launcher.test(word.slice(word.lastIndexOf('/') + 1));

/**
 * The script, package or executable that a path or a command starts, with its folder. Commands that differ only in the arguments or the
 * variables of that program have the same result.
 */
export function codeOf(run: string): string {
  const [, folder = '', steps = ''] = /^(?:cd (.+?) && )?(.*)$/s.exec(run)!;
  const isPath = !isCommand(run) && isSourcePath(run);
  const code = isPath ? run : programOf(steps.split(' && ').at(-1)!.split(' -- ')[0]!);
  return `${folder}/${code}`.replace(/^(\.?\/)+|(?<=\/)\.\//g, '');
}

function programOf(command: string): string {
  const words = command
    .replace(otherValues, '')
    .split(/[\s'"]+/)
    .filter((word) => word !== '' && !/^(-|\w+=)/.test(word));
  const program = words.find((word) => !isLauncher(word) || word.startsWith('./')) ?? words[0] ?? '';
  const hasPackages = /^(p?npm|yarn|cargo)$/.test(words[0] ?? '');
  const name = hasPackages ? packageOption.exec(command)?.[1] : undefined;
  return name === undefined ? program : `${name}/${program}`;
}
