/** The ways to run a service other than as a single process that never fails. */
import type { Condition, Deployment, Feature } from './entries.ts';

interface DeploymentEntry {
  /** How many of a hundred drawn services have it. */
  readonly percent: number;
  /** The conditions that it brings about for a feature. */
  conditions(feature: Feature): readonly Condition[];
}

export const deployments: Readonly<Record<Deployment, DeploymentEntry>> = {
  // The web server is killed at any moment, and then started again. Postgres and Redis stay up.
  crashes: {
    percent: 22,
    conditions: ({ traits }) =>
      traits?.includes('two writes') ? ['crashes', 'crashes between writes'] : ['crashes'],
  },
  // Two copies of the web server share the requests.
  replicas: { percent: 18, conditions: () => ['several processes'] },
};
