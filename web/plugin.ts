/** What the simulator knows of the plug-in for web services before it needs it. Everything else is loaded on use. */

import type { CommandPlugin } from '../sim/cli/plugins.ts';
import type { GuidePlugin } from '../sim/sweep/findings/sources.ts';
import type { LoadablePlugin } from '../sim/sweep/load/plugins.ts';
import { guideTo } from './sweep/guides.ts';

/** The keys of `workload` that only the race finder reads. Without `model: self`, it explains that they need that. */
const workloadKeys = [
  'experiment',
  'rounds',
  'consistency',
  'ignore',
  'observe',
  'routes',
  'leftOut',
  'unsent',
];

export const web: LoadablePlugin & CommandPlugin & GuidePlugin = {
  isNeededBy: ({ workload, invariants }) =>
    workload?.model === 'self' ||
    workloadKeys.some((key) => key in (workload?.settings ?? {})) ||
    // Invariants also judge the end states of work that has no model.
    (invariants !== undefined && workload?.model === undefined),
  load: () => import('./install.ts'),
  guideTo,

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
