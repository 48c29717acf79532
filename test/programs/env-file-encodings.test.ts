/** No encoding of an env file hides its secrets. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { textIn } from '../../sim/programs/commands/files.ts';
import { envFilesAround, readEnvFiles } from '../../sim/programs/secrets/env-files.ts';
import { savedForms } from '../platform/saved-forms.ts';

const text = 'PAY_KEY=sk_live_4242\n# for the shop\nSHOP_KEY="größer als 4242"\n';
const variables = { PAY_KEY: 'sk_live_4242', SHOP_KEY: 'größer als 4242' };

test.each(savedForms)('an env file in %s is found by its name or its content, and read', (_, save) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'skerry-env-'));
  const paths = ['.env', 'credentials'].map((name) => join(folder.path, name));
  for (const path of paths) writeFileSync(path, save(text));
  expect(readEnvFiles(envFilesAround(folder.path))).toEqual(
    paths.map((path) => ({ path, variables, isPublic: false })),
  );
  expect(textIn(paths[0]!)).toBe(text);
});
