/** The entry of the workers that run seeds. */

import { plugins } from './plugins.ts';
import { work as workWith } from './sweep/runner/job.ts';

export const work = workWith.bind(undefined, plugins);
