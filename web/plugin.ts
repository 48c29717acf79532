/** What the simulator knows of the plug-in for web services before it needs it. Everything else is loaded on use. */

import type { CommandPlugin } from '../sim/cli/command.ts';
import { loadable } from './loadable.ts';

export const web: CommandPlugin = {
  ...loadable,
  commands: {
    try: {
      about: 'Send requests to your service once, and see what they do',
      load: async () => (await import('./try/command.ts')).tryCommand,
    },
  },
  runOptions: {
    route: {
      group: 'Effort',
      value: 'ROUTE',
      about: 'Only try the collisions that involve this route or request',
      example: "'POST /orders'",
      repeatable: true,
    },
  },
  async adjust(scenarios, given) {
    const routes = given.list('route');
    return routes.length === 0
      ? scenarios
      : (await import('./sweep/route-option.ts')).limited(scenarios, routes);
  },
  initHelp: {
    examples: [
      ['skerry init api.yaml', 'learns the requests for the machines in this scenario'],
      ['skerry init src/server.ts', 'skerry.yaml for the service in this file'],
      ['skerry init "npm run api"', 'skerry.yaml for the service that this command starts'],
    ],
    details:
      'For a service, it reads package.json, the code, the Compose file, .env.example and migrations, but copies no secrets from .env. ' +
      'It then runs the service in a simulation, signs in, and finds out what each route can do. The requests go into a file of their own, which the scenario extends.',
  },
  fallbackModel: {
    model: 'self',
    does: 'compares requests that overlap or meet a fault with the same requests one at a time',
    misses: 'a result that is wrong even then, or any state that none of the requests reads',
  },
  init: async (request, context) => (await import('./init/command.ts')).init(request, context),
};
