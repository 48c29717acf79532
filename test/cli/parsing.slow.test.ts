/** yargs has habits that would change what a user typed. None of them may show. */

import { afterEach, expect, test, vi } from 'vitest';
import type { ParsedArgs } from '../../sim/cli/command.ts';
import { commandsWith } from '../../sim/cli/commands.ts';
import { run } from '../../sim/cli/run/run.ts';
import { plugins } from '../../sim/plugins.ts';
import { skerryHere } from './skerry.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const commands = commandsWith(plugins);

/** What `skerry run` receives. */
async function parsed(...words: readonly string[]): Promise<ParsedArgs> {
  const command = vi.spyOn(run, 'run').mockResolvedValue(0);
  expect(await skerryHere('run', ...words)).toEqual({ code: 0, out: '', error: '' });
  return command.mock.lastCall![0];
}

test.each(['007', '1e3', '0x10', '1.50', '-5', 'true', '"a"', 'a.b'])('%s stays as it is', async (word) => {
  expect((await parsed('--seed', word)).text('seed')).toBe(word);
  expect((await parsed(`--seed=${word}`)).text('seed')).toBe(word);
  expect((await parsed(word)).positional).toEqual([word]);
});

test('no option swallows an operand', async () => {
  const given = await parsed('--set', 'a.b=1', 'x', '--bail', 'false', '--set=c=2', '-', '--', '--y');
  expect(given.positional).toEqual(['x', 'false', '-', '--y']);
  expect(given.list('set')).toEqual(['a.b=1', 'c=2']);
  expect(given.flag('bail')).toBe(true);
});

test('--no-shrink is not the negation of --shrink', async () => {
  const given = await parsed('--no-shrink');
  expect([given.flag('no-shrink'), given.flag('shrink')]).toEqual([true, false]);
});

test('--budget has parts', async () => {
  const given = await parsed('--budget', 'shrink=2000', '--budget', '1m');
  expect(['budget', 'budget shrink', 'budget event'].map((name) => given.text(name))).toEqual([
    '1m',
    '2000',
    undefined,
  ]);
});

test('help and errors are in English in every locale', async () => {
  vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
  expect((await skerryHere('--help')).out).toContain('Commands:');
  expect((await skerryHere('run', '--sed')).error).toContain('Did you mean "--seed"');
});

test('the help has at most twelve commands', () => {
  expect(Object.keys(commands).length).toBeLessThanOrEqual(12);
});

const paths = Object.entries(commands).flatMap(([name, entry]) =>
  'commands' in entry ? Object.keys(entry.commands).map((inner) => `${name} ${inner}`) : [name],
);

test.each(paths)('skerry %s --help has its usage and examples, in 80 columns', async (path) => {
  const { code, out } = await skerryHere(...path.split(' '), '--help');
  expect(code).toBe(0);
  expect(out).toMatch(new RegExp(`^skerry ${path} .*Examples:`, 's'));
  expect(out.split('\n').filter(({ length }) => length > 80)).toEqual([]);
});
