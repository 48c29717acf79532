import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { main, skerryHere } from './skerry.ts';

/** The completions that bash offers for the last word. */
async function completed(...words: readonly string[]): Promise<string[]> {
  const { out } = await skerryHere('completion');
  const session = `
    skerry() { "${process.execPath}" "${main}" "$@"; }
    ${out}
    COMP_WORDS=(skerry "$@"); COMP_CWORD=$#
    _skerry_yargs_completions
    printf '%s\\n' "\${COMPREPLY[@]}"`;
  return execFileSync('bash', ['-c', session, 'bash', ...words], { encoding: 'utf8' })
    .trim()
    .split('\n');
}

test.each([
  [['re'], ['replay']],
  [['run', 'raft/part'], ['raft/partition']],
  [
    ['run', 'raft/partition', '--sh'],
    ['--shard', '--shrink'],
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
  expect(await completed(...words)).toEqual(expected);
});
