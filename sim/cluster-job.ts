/** The entry of the worker in which `skerry init` tries a cluster. */

import { work as workWith } from './init/cluster/cluster-job.ts';
import { plugins } from './plugins.ts';

export const work = workWith.bind(undefined, plugins);
