/** All commands, with what is needed before one of them is loaded. */
import type { Command } from './command.ts';

interface CommandEntry {
  /** Its line in `skerry --help`. */
  readonly about: string;
  /** It runs until it is stopped, so an interrupt is its normal end. */
  readonly isService?: boolean;
  /** Commands are loaded on use: `skerry check` needs no simulator. */
  load(): Promise<Command>;
}

export const commands: ReadonlyMap<string, CommandEntry> = new Map<string, CommandEntry>(
  Object.entries({
    run: {
      about: 'Run scenarios, each with many seeds, and judge what happened',
      load: async () => (await import('./run.ts')).run,
    },
    merge: {
      about: 'Combine the JSON reports of several runs into one',
      load: async () => (await import('./merge.ts')).merge,
    },
    work: {
      about: 'Perform runs for skerry run --queue, on any number of machines',
      isService: true,
      load: async () => (await import('./work.ts')).work,
    },
    replay: {
      about: 'Repeat one run, and show its shrunk failure with a diagram',
      load: async () => (await import('./replay.ts')).replay,
    },
    check: {
      about: 'Judge a recorded history',
      load: async () => (await import('./check.ts')).check,
    },
    keep: {
      about: 'Keep a failure as a regression test, shrunk and with a name',
      load: async () => (await import('./keep.ts')).keep,
    },
    bisect: {
      about: 'Find the commit that introduced a failure',
      load: async () => (await import('./bisect.ts')).bisect,
    },
    ablate: {
      about: 'Leave out one kind of fault at a time, and report which kinds ever change a verdict',
      load: async () => (await import('./ablate.ts')).ablate,
    },
    compare: {
      about: 'Compare protocols, or the values of an option, with each kind of fault',
      load: async () => (await import('./compare.ts')).compare,
    },
    mutate: {
      about: 'Plant bugs in your protocol, and list those that no scenario notices',
      load: async () => (await import('./mutate.ts')).mutate,
    },
    validate: {
      about: 'Find errors in scenario files, with file:line:column, without running them',
      load: async () => (await import('./validate.ts')).validate,
    },
    list: {
      about: 'List protocols and their promises, scenarios, workloads, checks, models and fault kinds',
      load: async () => (await import('./list.ts')).list,
    },
    show: {
      about: 'Describe a protocol, scenario, workload, check, model or fault kind',
      load: async () => (await import('./show.ts')).show,
    },
    lesson: {
      about: 'Teach distributed systems in one hour: a question, a run and an explanation per lesson',
      load: async () => (await import('./lesson.ts')).lesson,
    },
    maelstrom: {
      about: 'Run programs written for Maelstrom, unmodified, on simulated machines',
      load: async () => (await import('./maelstrom.ts')).maelstrom,
    },
    init: {
      about: 'Write a starter scenario, protocol and test; existing files are left alone',
      load: async () => (await import('./init.ts')).init,
    },
    serve: {
      about: 'Run one server of a protocol as a real process, with sockets and files',
      isService: true,
      load: async () => (await import('./serve.ts')).serve,
    },
    drive: {
      about: 'Run a workload against servers started by skerry serve, and record a history',
      load: async () => (await import('./drive.ts')).drive,
    },
    state: {
      about: 'Show the state that running servers expose, as JSON',
      load: async () => (await import('./state.ts')).state,
    },
    completion: {
      about: 'Print a script that completes skerry commands in bash and zsh',
      load: async () => (await import('./completion.ts')).completion,
    },
  }),
);
