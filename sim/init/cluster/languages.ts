/** Tells in which language a project or its nodes are written. */
import { isFile, manifestIn, textIn } from '../../programs/commands/files.ts';
import { ownFiles } from './project-files.ts';

/** The languages in which `skerry init` writes clients. */
export type Language = 'javascript' | 'go' | 'rust' | 'python' | 'java' | 'cpp';

/** The names of the source files of each, without generated files and tests where a name shows that. */
export const sourceFiles: Readonly<Record<Language, RegExp>> = {
  go: /(?<!_test|\.pb)\.go$/,
  rust: /\.rs$/,
  python: /(?<!_pb2|_pb2_grpc|[._]client)\.py$/,
  java: /\.(java|kt|scala)$/,
  cpp: /(?<!\.pb)\.(c|cc|cpp|cxx|h|hpp)$/,
  javascript: /(?<!\.client)\.[cm]?[jt]s$/,
};

/** How a language shows in the commands of machines, or in the names of their files. An executable shows none. */
const signs: Readonly<Partial<Record<Language, RegExp>>> = {
  go: /\.go$/,
  rust: /(^|\s)cargo |\btarget\/(debug|release)\/|\.rs$/,
  python: /(^|[\s/])python[\d.]* |\.py(\s|$)/,
  java: /(^|[\s/])java |\.(java|jar)$/,
  javascript: /(^|\s)(node|npm|npx|pnpm|yarn|tsx) |\.[cm]?[jt]s$/,
};

export const languageOf = (commandsAndFiles: readonly string[]): Language | undefined =>
  (Object.keys(signs) as Language[]).find((name) => commandsAndFiles.some((text) => signs[name]!.test(text)));

const manifests: Readonly<Record<string, Language>> = {
  'go.mod': 'go',
  'Cargo.toml': 'rust',
  'pyproject.toml': 'python',
  'requirements.txt': 'python',
  'pom.xml': 'java',
};

/** The language whose manifest is in a folder, unless that is JavaScript. */
export const languageOfManifest = (folder: string): Language | undefined =>
  Object.entries(manifests).find(([file]) => isFile(`${folder}/${file}`))?.[1];

/** The language of most of the code in the working directory, or else of its manifest. Undefined if skerry knows neither. */
export function languageOfProject(): Language | undefined {
  const sizes = (Object.keys(sourceFiles) as Language[]).map((language) => ({
    language,
    size: ownFiles(sourceFiles[language]).reduce((sum, file) => sum + 1 + textIn(file).length, 0),
  }));
  const { language, size } = sizes.sort((left, right) => right.size - left.size)[0]!;
  return size > 0 ? language : languageOfManifest('.');
}

/** Whether a folder has a package.json, other than one that is only there because skerry was installed with npm. */
export function isNodePackage(folder: string): boolean {
  const { dependencies, devDependencies, scripts, workspaces } = manifestIn(folder);
  const packages = Object.keys({ ...dependencies, ...devDependencies });
  const hasOwnScripts = Object.entries({ ...scripts }).some(
    ([name, script]) => name !== 'test' && !String(script).includes('skerry'),
  );
  const onlyInstallsSkerry = packages.join() === 'skerry' && !hasOwnScripts && workspaces === undefined;
  return isFile(`${folder}/package.json`) && !onlyInstallsSkerry;
}
