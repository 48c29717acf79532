/** Commands that skerry prints for the user to type: for a POSIX shell, or on Windows for PowerShell. */

/** Quotes a word if it needs it. On Windows, double quotes are preferred, because cmd.exe and Git Bash understand them, too. */
export function shellWord(text: string): string {
  if (process.platform !== 'win32')
    return /^[\w./:@%+=,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  if (/^(?!@)[\w./:@%+=-]+$/.test(text)) return text;
  return /["$`]|\\$/.test(text) ? powerShellText(text) : `"${text}"`;
}

/** Quotes the arguments of a skerry command, and adds `--set` for each of the given values. */
export const shellArguments = (words: readonly string[], set: readonly string[] = []): string =>
  [...words, ...set.flatMap((value) => ['--set', value])].map(shellWord).join(' ');

/** A command that runs with an environment variable, which later commands do not get. */
export const withVariable = (name: string, value: string, command: string): string =>
  process.platform === 'win32'
    ? `$env:${name}=${powerShellText(value)}; ${command}; $env:${name}=$null`
    : `${name}=${shellWord(value)} ${command}`;

const powerShellText = (text: string): string => `'${text.replaceAll("'", "''")}'`;
