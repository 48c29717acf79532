/** Which values of env files are masked, and in which forms. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { inspect } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { Masker } from '../../sim/programs/secrets/masker.ts';
import { masked, maskedExcept, noteProject, unmasked } from '../../sim/programs/secrets/secrets.ts';

const key = 'sk_live/4242+CANARY "x" & more';
const { mask, unmask } = new Masker([
  ['PAY_KEY', key],
  ['DATABASE_URL', 'postgres://shop:p%40ss-CANARY@db/postgres'],
  ['PRIVATE_KEY', 'MIIEvQIBADANBgkqhkiG9w0BAQEF\nAASCBKcwggSjAgEAAoIBAQC7VJTU'],
  ['PORT', '3000'],
  ['DEBUG', 'true'],
  ['NODE_ENV', 'development'],
  ['DB_PASSWORD', 'postgres'],
  ['TIMEOUT', '86400000'],
]);

test.each([
  [`?key=${key}&a=1`, '?key=(secret:PAY_KEY)&a=1'],
  [encodeURIComponent(key), '(secret:PAY_KEY.url)'],
  [String(new URLSearchParams({ key })), 'key=(secret:PAY_KEY.form)'],
  [JSON.stringify({ key }), '{"key":"(secret:PAY_KEY.json)"}'],
  ['wrong password p@ss-CANARY', 'wrong password (secret:DATABASE_URL.password)'],
  [`Bearer ${key.slice(0, 6)}… and`, 'Bearer (secret:PAY_KEY:0-6)… and'],
  [`a ${key.slice(9, 22)} b`, 'a (secret:PAY_KEY:9-22) b'],
  ['AASCBKcwggSjAgEAAoIBAQC7VJTU', '(secret:PRIVATE_KEY:29-57)'],
])('%s is masked once, and can be restored', (text, expected) => {
  expect([mask(text), mask(mask(text)), unmask(mask(text))]).toEqual([expected, expected, text]);
});

test.each(['', 'a:', 'ann:', 'shop:'])('so is a password in Basic authentication after "%s"', (user) => {
  const header = Buffer.from(`${user}${key}`).toString('base64');
  expect(mask(header)).toMatch(/^.{0,8}\(secret:PAY_KEY\.base64\w?\).{0,4}$/);
  expect(unmask(mask(header))).toBe(header);
});

test.each([
  [
    'a line of a certificate',
    '-----BEGIN X-----\nMIIEvQIBADANBgkq/hkiG9w0BAQEF\n-----END X-----',
    'MIIEvQIBADANBgkq/hkiG9w0BAQEF',
  ],
  ['a token after a word', 'Bearer abcdef0123456789ghij', 'abcdef0123456789ghij'],
  ['the spelling of inspect', `hun'ter\\2"x`, inspect(`hun'ter\\2"x`).slice(1, -1)],
])('%s is masked, whatever the name of its variable', (_, value, shown) => {
  expect(new Masker([['TLS', value]]).mask(shown)).toMatch(/^\(secret:TLS[^)]*\)$/);
});

test('settings, and the ordinary parts of a URL, stay readable', () => {
  const text = 'port 3000, true, development, 86400000, postgres://shop@db/postgres';
  expect(mask(text)).toBe(text);
});

test('a mask means the same whichever other projects are loaded', () => {
  const [own, other] = [['KEY', 'own-4242-value'] as const, ['KEY', 'other-4242-value'] as const];
  expect(new Masker([own]).unmask(new Masker([other, own]).mask(own[1]))).toBe(own[1]);
});

test('in a repository, only the values of untracked files are masked, whatever their names', () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-secrets-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = {
    '.env': 'ABOVE=above-1111-a\nCOPIED=example-2222\nPIN_KEY=48151623',
    '.env.db': 'QUEUE_KEY=operations',
    '.env.example': 'COPIED=example-2222',
    'api/.env.test': 'TRACKED=tracked-3333',
    'api/config/keys': '# Loaded by dotenv.\nexport BELOW="below-4444-b"',
    'api/.env.local': `APP=${basename(folder)}`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  for (const words of [
    ['init', '--quiet'],
    ['add', 'api/.env.test'],
  ])
    execFileSync('git', words, { cwd: folder });
  noteProject(join(folder, 'api'));
  const readable = ['example-2222', 'tracked-3333', folder];
  expect(masked({ 'above-1111-a': ['below-4444-b', 48151623, ...readable] })).toEqual({
    '(secret:ABOVE)': ['(secret:BELOW)', '(secret:PIN_KEY) as a number', ...readable],
  });
  expect(masked({ operations: 'operations' })).toEqual({ operations: '(secret:QUEUE_KEY)' });
  expect(unmasked(masked([48151623, '48151623']), folder)).toEqual([48151623, '48151623']);
  expect(maskedExcept('above-1111-a below-4444-b', 'env: below-4444-b')).toBe('(secret:ABOVE) below-4444-b');
});
