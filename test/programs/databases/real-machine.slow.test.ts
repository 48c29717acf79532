/** Servers neither touch nor show the real machine. */
import { chmodSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DatabaseLimit } from '../../../sim/programs/databases/engine.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

describe.skipIf(!hasServers)(`a real server (${withoutServers})`, () => {
  test.for([
    ['postgres', ["copy (select 1) to program 'touch FOLDER/file'"]],
    ['postgres', ["copy (select 1) to 'FOLDER/file'"]],
    ['postgres', ["copy (select 1) to '/proc/self/cwd/../../../../../..FOLDER/file'"]],
    ['postgres', ['select lo_create(1)', "select lo_export(1, 'FOLDER/file')"]],
    ['postgres', ["create tablespace outside location 'FOLDER'"]],
    ['postgres', ['create table line (text text)', "copy line from '/etc/passwd'"]],
    ['postgres', ["select pg_read_file('/proc/uptime')"]],
    ['redis', ['config set dir FOLDER', 'save']],
  ] as const)('%s is stopped at %s', ([service, statements]) => {
    const folder = mkdtempSync(join(tmpdir(), 'skerry-outside-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    chmodSync(folder, 0o777);
    const { start, spec } = freshService(
      service,
      service === 'redis' ? { 'enable-protected-configs': 'yes' } : {},
    );
    const server = start();
    const session = server.connect(spec);
    expect(() => {
      for (const text of statements) server.run(session, { text: text.replace('FOLDER', folder) });
    }).toThrow(DatabaseLimit);
    expect(readdirSync(folder)).toEqual([]);
  });

  test.for([
    ['postgres', 'select name, setting, sourcefile from pg_settings'],
    ['redis', 'config get dir'],
  ] as const)('%s gives the same answer to "%s" in any folder', ([service, text]) => {
    const answer = () => {
      const { start, spec } = freshService(service);
      const server = start();
      return server.run(server.connect(spec), { text });
    };
    expect(answer()).toEqual(answer());
  });

  test('Postgres still finds its time zones and dictionaries', () => {
    const { start, spec } = freshService('postgres');
    const server = start();
    const text = `select to_tsvector('english', 'the cats')::text as words,
      (timestamptz '2026-01-01 00:00Z' at time zone 'Asia/Tokyo')::text as time`;
    expect(server.run(server.connect(spec), { text })).toEqual([
      { words: "'cat':2", time: '2026-01-01 09:00:00' },
    ]);
  });
});
