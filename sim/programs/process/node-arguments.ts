/** The command line of `node`, and of the launchers that imitate it. */

export interface Preload {
  readonly way: 'require' | 'import';
  readonly specifier: string;
}

export interface NodeArguments {
  /** The program as it was named. Undefined with `--eval`, or if there is none. */
  readonly path: string | undefined;
  /** The code of `--eval` or `--print`. */
  readonly text: string | undefined;
  readonly args: readonly string[];
  readonly execArgv: readonly string[];
  readonly preloads: readonly Preload[];
  readonly envFiles: readonly string[];
  /** An option that changes how the program behaves, and is not simulated. */
  readonly refused: string | undefined;
}

/** The packages that teach Node to load TypeScript, which a simulated process does by itself. */
export const typeScriptHooks =
  'tsx|ts-node|ts-node-maintained|esbuild-register|@swc-node/register|@swc/register|@poppinss/ts-exec';

const needless = new RegExp(`^(${typeScriptHooks}|tsconfig-paths|source-map-support)(/|$)`);
/** Whether a module that is preloaded or registered only does what a simulated process does anyway. */
export const isNeedlessHook = (specifier: string): boolean => needless.test(specifier);

const withValue =
  /^(-[repC]|--(require|import|eval|print|conditions|(experimental-)?loader|env-file(-if-exists)?|watch-path|input-type|title|disable-warning|inspect-port|unhandled-rejections|dns-result-order|max-http-header-size))$/;
const notSimulated = /^(-C|--conditions|--(experimental-)?loader|--test|--unhandled-rejections)$/;

/** @param ofLauncher matches the options with a value that only the launcher knows */
export function parseNodeArguments(words: readonly string[], ofLauncher?: RegExp): NodeArguments {
  const rest = [...words];
  const [execArgv, envFiles, preloads]: [string[], string[], Preload[]] = [[], [], []];
  let text: string | undefined;
  let refused: string | undefined;
  while (rest[0]?.startsWith('-')) {
    const word = rest.shift()!;
    if (word === '--') break;
    const [name = '', attached] = word.split(/=(.*)/s);
    const isForeign = ofLauncher?.test(name) === true;
    const following = attached === undefined && (isForeign || withValue.test(name)) ? rest.splice(0, 1) : [];
    const value = attached ?? following[0] ?? '';
    if (isForeign) continue;
    execArgv.push(word, ...following);
    if (needless.test(value)) continue;
    if (name === '-r' || name === '--require') preloads.push({ way: 'require', specifier: value });
    else if (name === '--import') preloads.push({ way: 'import', specifier: value });
    else if (name.startsWith('--env-file')) envFiles.push(value);
    else if (name === '-e' || name === '--eval') text = value;
    else if (name === '-p' || name === '--print') text = `console.log(eval(${JSON.stringify(value)}))`;
    else if (name === '-v' || name === '--version') text = 'console.log(process.version)';
    else if (notSimulated.test(name) && !/^(strict|throw)$/.test(value)) refused = `${name} ${value}`.trim();
  }
  const path = text === undefined ? rest.shift() : undefined;
  return { path, text, args: rest, execArgv, preloads, envFiles, refused };
}

export const parseNodeOptions = (text = ''): NodeArguments =>
  parseNodeArguments(text.match(/("[^"]*"|\S)+/g)?.map((word) => word.replaceAll('"', '')) ?? []);

/** The modules that `NODE_OPTIONS` and the command line ask for, in the order in which Node loads them. */
export function preloadsOf(nodeOptions: string | undefined, execArgv: readonly string[]): Preload[] {
  return [...parseNodeOptions(nodeOptions).preloads, ...parseNodeArguments(execArgv).preloads].sort(
    (left, right) => Number(left.way === 'import') - Number(right.way === 'import'),
  );
}
