import { expect, test } from 'vitest';
import { readProject } from '../../../sim/init/reading/project.ts';
import { type NodeCommand, startProgram } from '../../../sim/init/reading/scripts.ts';
import { inProject } from '../projects.ts';

const using = (imported: string, ...declared: string[]) => ({
  'server.js': `require('${imported}')`,
  'package.json': JSON.stringify({ dependencies: Object.fromEntries(declared.map((name) => [name, '*'])) }),
});
const prisma = (version: string, provider: string, setting = '') => ({
  'server.js': 'new PrismaClient()',
  'node_modules/@prisma/client/package.json': JSON.stringify({ version }),
  'prisma/schema.prisma': `generator client { ${setting} }\ndatasource db { provider = "${provider}" }`,
});
const read = (files: Record<string, string>) =>
  inProject(files, () => readProject(startProgram() as NodeCommand));

test.each([
  ['MongoDB', using('mongoose')],
  ['MySQL', using('sequelize', 'mysql2')],
  ['MySQL', prisma('7.0.0', 'mysql')],
  ['sqlite3', using('sqlite3')],
  ['Prisma', prisma('6.16.0', 'postgresql')],
])('a service that needs %s is refused before it starts', async (name, files) => {
  await expect(read(files)).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(name),
  });
});

test.each([
  ['a choice of drivers', using('knex', 'mysql2', 'pg')],
  ['a driver that it does not load', using('express', 'mongodb')],
  ['Prisma 7', prisma('7.0.0', 'postgresql')],
  ['Prisma 6 without its native engine', prisma('6.16.0', 'postgresql', 'engineType = "client"')],
])('a service with %s is tried', async (_, files) => {
  expect((await read(files)).program.run).toBe('./server.js');
});
