/** A store that keeps everything in a variable of its module, which a crash must lose. */
import type { Host } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';

type Wire = { get(request: null): number | null; put(value: number): null };

let stored: number | null = null;

function server(host: Host<Wire>): void {
  host.on('get', () => stored);
  host.on('put', (value) => {
    stored = value;
    return null;
  });
}

export const protocol = {
  name: 'forgetful',
  about: 'Never writes to disk.',
  options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: {
    kv: (host: Host<Wire>) => ({
      get: () => host.call('n1', 'get', null, { timeoutMs: 500 }),
      put: async (_: string, value: number) => void (await host.call('n1', 'put', value, { timeoutMs: 500 })),
    }),
  },
} as unknown as Protocol;
