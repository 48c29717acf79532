import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { poolOf } from '../../sim/http/openapi/pools.ts';
import { loadScenario } from '../../sim/load/load.ts';

const fixture = (name: string) => readFileSync(new URL(`fixtures/${name}`, import.meta.url), 'utf8');
const folder = mkdtempSync(join(tmpdir(), 'skerry-openapi-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Loads generated.yaml with a change to it or to its document. */
function load(from = '', to = '') {
  for (const name of ['shop.js', 'generated.yaml', 'openapi.yaml'])
    writeFileSync(join(folder, name), fixture(name).replace(from, to));
  return loadScenario(join(folder, 'generated.yaml'));
}

test('requests follow ids by their names and by links, and leave out the login', async () => {
  const loading = await load();
  expect(loading.ok && loading.loaded.scenario.workload.settings?.requests).toEqual({
    createShow: { request: 'POST /shows', json: { seats: '{seats}' }, capture: { show_id: '$.id' } },
    book: {
      request: 'POST /shows/{show_id}/bookings',
      headers: { 'Idempotency-Key': '{uuid}' },
      retries: 2,
      weight: 4,
      capture: { booking_ticket: '$.id' },
    },
    list: { request: 'GET /bookings' },
    cancel: { request: 'DELETE /bookings/{booking_ticket}' },
  });
});

test('null removes a request', async () => {
  const loading = await load('book: { weight: 4 }', 'cancel: null');
  expect(loading.ok && Object.keys(loading.loaded.scenario.workload.settings!.requests as object)).toEqual([
    'createShow',
    'book',
    'list',
  ]);
});

describe('a mistake is reported with its file and line', () => {
  test.each([
    ['a wrong type behind a reference', 'type: integer, minimum', 'type: int, minimum', 'openapi.yaml', 49],
    ['a missing key', '{ description: Cancelled }', '{}', 'openapi.yaml', 41],
    ['a reference that leads nowhere', 'schemas/Show', 'schemas/Shw', 'openapi.yaml', 14],
    ['invalid YAML', 'operationId: list', 'operationId: list: all', 'openapi.yaml', 34],
    ['a missing document', './openapi.yaml', './api.yaml', 'generated.yaml', 8],
  ])('%s', async (_, from, to, file, line) => {
    expect(await load(from, to)).toMatchObject({ problems: [{ file: join(folder, file), line }] });
  });
});

test.each([
  { type: 'integer', minimum: 10, multipleOf: 5 },
  { type: 'integer', maximum: -3 },
  { type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1 },
  { type: 'string', minLength: 8 },
  { type: 'string', maxLength: 2 },
  { type: 'string', pattern: '^[A-Z]{3}-\\d+$', maxLength: 7 },
  { enum: ['a', 'b'] },
])('generated values satisfy %j', (schema) => {
  const pool = poolOf('field', schema, fc);
  expect(pool.length).toBeGreaterThan(0);
  expect(pool.filter((value) => !new Ajv().validate(schema, value))).toEqual([]);
});
