/** `skerry cluster work`: performs runs for `skerry run --queue`. */
import { counted } from '../../../reports/index.ts';
import { badScenarios, UsageError } from '../../platform/usage-error.ts';
import { attemptsMax } from '../../sweep/runner/queue/redis.ts';
import { type WorkerRefusal, workForQueue } from '../../sweep/runner/queue/worker.ts';
import { jobCount } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { jobsOption } from '../options.ts';
import { queueTrouble, queueUrl } from '../queue.ts';

export const work: Command = {
  name: 'cluster work',
  runsUntilStopped: true,
  takes: '<redis://host>',
  options: {
    jobs: jobsOption,
  },
  examples: [
    [
      'skerry run scenarios --seeds 1000000 --queue redis://build-1',
      'start a distributed sweep from one machine',
    ],
    ['skerry cluster work redis://build-1', 'join the sweep from any number of other machines'],
  ],
  details: `Needs Redis 5 or later, and the packages bullmq and ioredis. Start it in the same checkout as skerry run: a worker \
refuses work if its copy of the program differs. Workers can join or leave at any time. After Ctrl-C, a worker finishes its current runs.`,
  run: workCommand,
};

async function workCommand(
  given: ParsedArgs,
  { terminal, signal, plugins }: CommandContext,
): Promise<ExitCode> {
  given.atMost(1);
  const url = queueUrl(given.positional[0] ?? '', 'skerry cluster work');
  const jobs = jobCount(given.text('jobs'));
  let sweep: string | undefined;
  terminal.say(`waiting for work, ${counted(jobs, 'run')} at a time; stop with Ctrl-C`);
  const refusal = await workForQueue(url, {
    plugins,
    jobs,
    signal,
    onTask: (task) => {
      if (task.sweep !== sweep) terminal.say(`running ${task.name}`);
      sweep = task.sweep;
    },
    onFailure: ({ name }, attempt, { message }) =>
      terminal.say(`a task of ${name} failed at attempt ${attempt} of ${attemptsMax}: ${message}`),
  }).catch((error) => {
    throw queueTrouble(error, url);
  });
  if (refusal !== undefined) throw refused(refusal);
  return exitCodes.ok;
}

function refused({ scenario, version, error }: WorkerRefusal): UsageError {
  if (error !== undefined) return badScenarios(error.problems);
  const what = version === undefined ? 'its program differs from the one here' : `it needs skerry ${version}`;
  return new UsageError(
    `this worker cannot run ${scenario}: ${what}`,
    'Check out the same commit and install the same packages as on the machine with skerry run.',
  );
}
