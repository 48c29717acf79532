import { execFileSync } from 'node:child_process';
import { quote } from 'shell-quote';
import { expect, test } from 'vitest';
import { main, skerryHere } from './skerry.ts';

/**
 * The completions that bash offers for the last word.
 * @param program the shell command that takes the place of skerry
 */
async function completed(program: string, words: readonly string[]): Promise<string[]> {
  const { out } = await skerryHere('completion');
  const session = `
    skerry() { ${program}; }
    ${out}
    COMP_WORDS=(skerry "$@"); COMP_CWORD=$#
    _skerry_yargs_completions
    printf '%s\\n' "\${COMPREPLY[@]}"`;
  return execFileSync('bash', ['-c', session, 'bash', ...words], { encoding: 'utf8' })
    .trim()
    .split('\n');
}

test('bash gets its completions from the program', async () => {
  expect(await completed(`"${process.execPath}" "${main}" "$@"`, ['re'])).toEqual(['replay']);
});

test.each([
  [['run', 'raft/part'], ['raft/partition']],
  [
    ['run', 'raft/partition', '--sh'],
    ['--shard', '--shrink', '--shrink-events'],
  ],
  [
    ['cluster', 's'],
    ['serve', 'state'],
  ],
  [['check', 'history.jsonl', '--format', 'je'], ['jepsen']],
  [['list', 'linea'], ['linearizable']],
  [['run', 'README'], ['']],
  [['run', '--reporter', 'ju'], ['junit']],
  [['run', '--seed', 'raft'], ['']],
])('%j becomes one of %j', async (words, expected) => {
  const { out } = await skerryHere('--get-yargs-completions', 'skerry', ...words);
  expect(await completed(`printf %s ${quote([out])}`, words)).toEqual(expected);
});
