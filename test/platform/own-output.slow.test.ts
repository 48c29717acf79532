import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeInto } from '../../sim/cli/write.ts';
import { isOwnOutput } from '../../sim/platform/own-output.ts';
import { workplace } from '../cli/skerry.ts';

const { folder, write, start } = workplace();

test('a file that takes the place of output is not output', async () => {
  const report = join(folder, 'report.json');
  await writeInto(report, '{}', 'the report');
  expect(isOwnOutput(report)).toBe(true);
  renameSync(join(folder, write('own.json', '{}')), report);
  expect(isOwnOutput(report)).toBe(false);
});

test('output has one mark in the cache, however often it is written', async () => {
  const cache = join(folder, 'cache');
  const line = 'replay raft/partition --seed 1 --until 100ms --trace trace.ndjson';
  const replay = () => start(line.split(' '), { XDG_CACHE_HOME: cache }).ended;
  await replay();
  await replay();
  expect(readdirSync(join(cache, 'skerry')).filter((name) => name.startsWith('output-'))).toHaveLength(1);
});
