/** `skerry completion`: a shell script that asks `skerry completion -- WORDS` for suggestions. */
import type { Command, ParsedArgs, Session } from './command.ts';
import { commands } from './commands.ts';
import { type ExitCode, exitCodes } from './exit.ts';

/** File names are left to the shell: it offers them when there is no other suggestion. */
const script = `if [ -n "$ZSH_VERSION" ]; then autoload -U +X compinit bashcompinit && compinit -u && bashcompinit; fi
_skerry() {
  local IFS=$'\\n'
  COMPREPLY=($(skerry completion -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _skerry skerry`;

export const completion: Command = {
  name: 'completion',
  takes: '',
  options: {},
  examples: [[`echo 'eval "$(skerry completion)"' >> ~/.bashrc`, 'for every new shell; ~/.zshrc for zsh']],
  run: completionCommand,
};

async function completionCommand({ positional }: ParsedArgs, { terminal }: Session): Promise<ExitCode> {
  if (positional.length === 0) terminal.printText(script);
  else for (const candidate of await candidates(positional)) terminal.print(candidate);
  return exitCodes.ok;
}

/** What the last word may become. */
async function candidates(words: readonly string[]): Promise<string[]> {
  const last = words.at(-1)!;
  const startsLikeIt = (name: string): boolean => name.startsWith(last);
  const [first = ''] = words;
  if (words.length === 1) return [...commands.keys()].filter(startsLikeIt);
  const command = await commands.get(first)?.load();
  if (command === undefined) return [];
  if (!last.startsWith('-')) return [...((await command.operands?.()) ?? [])].filter(startsLikeIt);
  const options = Object.entries(command.options).filter(([, { hidden }]) => hidden !== true);
  return [...options.map(([name]) => `--${name}`), '--help'].filter(startsLikeIt);
}
