/** Which of the targets in a scenario `skerry init` takes for a choice of the user. */
import { expect, test } from 'vitest';
import { ClusterFiles } from '../../sim/cli/init/cluster-files.ts';
import { inProject } from '../init/projects.ts';

test.each([
  ['one of the nodes is kept', 'http://n1', ['http://n1']],
  ['a list of all nodes is not, since init may have written it', '[http://n1, http://n2]', undefined],
  ['an address that no node has is not', 'http://n3', undefined],
])('%s', (_, target, kept) =>
  inProject({ 'skerry.yaml': `workload: { target: ${target} }` }, () => {
    expect(new ClusterFiles('.', 'skerry.yaml').targetsAmong(['http://n1', 'http://n2'])).toEqual(kept);
  }),
);
