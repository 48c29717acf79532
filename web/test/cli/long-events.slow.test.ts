/** What `skerry try` says about a request that uses up the time of its event. */
import { expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';

const { write, skerry } = workplace();

test('skerry try names the limit', async () => {
  const loop = "for (let row = 0; ; row += 1) require('node:fs').existsSync('/tmp/' + row);";
  write('api.cjs', `require('node:http').createServer(() => { ${loop} }).listen(80);`);
  write(
    'skerry.yaml',
    "{ machines: { api: ./api.cjs }, workload: { model: self, requests: { total: 'POST http://api/totals' } } }",
  );
  const { out } = await skerry('try', 'total');
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(/POST \/totals .*reached skerry's limit of 5s/);
});
