/** A module with a top-level `await` makes the first run start again, and that run is the one from which the timeouts are learnt. */
import { expect, test } from 'vitest';
import { workplace } from './skerry.ts';

const { write, skerry } = workplace('built');

write('package.json', '{ "type": "module" }');
write(
  'plain.js',
  `import { clientKind, defineWorkload } from 'skerry';
  export const protocol = {
    name: 'echo', about: 'Answers pings.', guarantee: 'None.', options: {},
    roles: { server: { prefix: 'n', count: 1, program: () => (host) => host.on('ping', () => 1) } },
    clients: { pings: (host) => ({ ping: () => host.call('n1', 'ping', 0, { timeoutMs: 5000 }) }) },
  };
  export const workloads = [defineWorkload({
    name: 'pings', about: 'pings', needs: clientKind('pings'), checks: ['progress'],
    handlers: ({ client, operate }) => (command) => operate(command, async () => ({ value: await client.ping() })),
    async generate(ask, { think }) { for (;;) await think().then(() => ask({ f: 'ping' })); },
  })];`,
);
write('config.js', 'export const config = await Promise.resolve({});');
write('waiting.js', `import './config.js';\nexport { protocol, workloads } from './plain.js';`);

async function fingerprintsOf(name: string) {
  const file = write(`${name}.yaml`, `protocol: ./${name}.js\nworkload: { type: pings }`);
  const { out, error } = await skerry('run', file, '--seed', '1', '--reporter', 'json');
  expect(out, error).toContain('fingerprint');
  return out.match(/"fingerprint": ?"\w+"/g);
}

test('an import with a top-level await does not change the search', async () => {
  expect(await fingerprintsOf('waiting')).toEqual(await fingerprintsOf('plain'));
});
