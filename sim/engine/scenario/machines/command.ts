/** `run` and `init` take a path or a command. */

/** A path that contains a space must begin with `./`, `../` or `/`. */
export const isCommand = (run: string): boolean => /\s/.test(run) && !/^(\.{0,2}|\w:)[/\\]/.test(run);

/** Whether a path ends like that of a file in JavaScript, TypeScript or Go. */
export const isSourcePath = (path: string): boolean => /\.([cm]?[jt]sx?|go)$/.test(path);

/** Changes a path, or the folder from which a command is run. */
export function withRunPath(run: string, change: (path: string) => string): string {
  if (!isCommand(run)) {
    // The path of an executable may be followed by arguments, which must stay as they are.
    const [, path, rest] = isSourcePath(run) ? [] : (/^(\S+)(\s.*)$/s.exec(run) ?? []);
    return path === undefined ? change(run) : change(path).replace(/^(?!(\.{0,2}|\w:)[/\\])/, './') + rest;
  }
  const [, quoted, plain, command = run] = /^cd (?:"([^"]+)"|([\w./{}+-]+)) && (.*)$/s.exec(run) ?? [];
  const folder = change(quoted ?? plain ?? './');
  if (/^(\.\/)*\.?$/.test(folder)) return command;
  return `cd ${/^[\w./{}+-]+$/.test(folder) ? folder : `"${folder}"`} && ${command}`;
}
