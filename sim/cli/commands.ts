/** The table of commands: what the help needs to know before one of them is loaded. */

import type { CommandPlugin, CommandTable } from './command.ts';

export const commandsWith = (plugins: readonly CommandPlugin[]): CommandTable => ({
  run: {
    about: 'Run scenarios with many seeds, and check every run',
    load: async () => (await import('./run/run.ts')).runWith(plugins),
  },
  replay: {
    about: 'Replay a failure, shrink it and show its diagram',
    load: async () => (await import('./replay/replay.ts')).replay,
  },
  keep: {
    about: 'Keep a failure as a regression test, or accept it',
    load: async () => (await import('./replay/keep.ts')).keep,
  },
  check: {
    about: 'Check a recorded history against a model',
    load: async () => (await import('./check/check.ts')).check,
  },
  init: {
    about: 'Write a scenario for your system, or a new protocol',
    load: async () => (await import('./init/init.ts')).initWith(plugins),
  },
  ...Object.assign({}, ...plugins.map((plugin) => plugin.commands)),
  list: {
    about: 'Browse the built-in protocols, scenarios and checks',
    load: async () => (await import('./list/list.ts')).list,
  },
  merge: {
    about: 'Combine the reports of a sharded sweep',
    load: async () => (await import('./run/merge.ts')).merge,
  },
  play: {
    about: 'Watch a cluster and break it by hand, or take a lesson',
    load: async () => (await import('./play.ts')).play,
  },
  maelstrom: {
    about: 'Test programs that were written for Maelstrom',
    commands: {
      test: {
        about: 'Run a Maelstrom program on simulated machines',
        load: async () => (await import('./maelstrom/maelstrom.ts')).maelstromTest,
      },
      node: {
        about: 'Run a protocol under the real Maelstrom',
        load: async () => (await import('./maelstrom/maelstrom.ts')).maelstromNode,
      },
    },
  },
  analyze: {
    about: 'Compare protocols, or plant bugs to test your checks',
    commands: {
      compare: {
        about: 'Compare protocols or options, fault by fault',
        load: async () => (await import('./analyze/compare.ts')).compare,
      },
      mutate: {
        about: 'Plant bugs, and list those that go unnoticed',
        load: async () => (await import('./analyze/mutate.ts')).mutate,
      },
    },
  },
  cluster: {
    about: 'Run servers, clients and workers on real computers',
    commands: {
      serve: {
        about: 'Run one server of a protocol as a real process',
        load: async () => (await import('./cluster/serve.ts')).serve,
      },
      drive: {
        about: 'Send a workload to servers, and record its history',
        load: async () => (await import('./cluster/drive.ts')).drive,
      },
      state: {
        about: 'Print the state that servers expose, as JSON',
        load: async () => (await import('./cluster/state.ts')).state,
      },
      work: {
        about: 'Run seeds for skerry run --queue',
        load: async () => (await import('./cluster/work.ts')).work,
      },
    },
  },
});
