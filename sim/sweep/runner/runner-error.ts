import { UsageError } from '../../platform/usage-error.ts';

/** What distributes the jobs of a sweep has stopped working. That says nothing about a scenario, and ends the whole command. */
export class RunnerError extends UsageError {}
