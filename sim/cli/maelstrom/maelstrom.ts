/** `skerry maelstrom`: runs programs for Maelstrom, with its flags, and protocols of skerry under Maelstrom. */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { topologies } from '../../../scenarios/maelstrom/topology.ts';
import { faultKinds } from '../../engine/scenario/faults/kinds.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { isGoBinary } from '../../programs/commands/go.ts';
import { writeWithFolder } from '../../sandbox/modules/whole-file.ts';
import { positiveCount } from '../arguments.ts';
import { parseOptionValues, protocolNamed } from '../cluster/servers.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { protocolOption } from '../options.ts';
import { run } from '../run/run.ts';
import { formatScenario, workloadNames, workloadOf } from './scenario.ts';

const folder = '.skerry/maelstrom';

/** Options of `skerry run` that make sense here, too. */
const runOptions = ['seed', 'seeds', 'jobs', 'reporter', 'no-shrink', 'check-determinism'];

const ofJepsen = { about: "Ignored: it is for Jepsen's real machines", hidden: true };

export const maelstromTest: Command = {
  name: 'maelstrom test',
  takes: '-w WORKLOAD --bin PROGRAM [argument …]',
  options: {
    workload: {
      value: 'NAME',
      short: 'w',
      about: `${workloadNames.join(', ')}. Default: lin-kv`,
      example: 'broadcast',
    },
    bin: {
      value: 'PROGRAM',
      about:
        'The program of each node. JavaScript, TypeScript and a Go package are simulated anywhere, and executables on Linux for x86-64',
      example: 'node.js',
    },
    'node-count': { value: 'N', about: 'The number of nodes. Default: 5', example: '5' },
    nodes: { value: 'NAMES', about: 'As many nodes as names, separated by commas', example: 'n1,n2,n3' },
    node: { value: 'NAME', short: 'n', about: 'One more node', repeatable: true, hidden: true },
    'nodes-file': { value: 'PATH', about: 'As many nodes as the file has names', hidden: true },
    'test-count': {
      value: 'N',
      about: 'The number of runs, as --seeds',
      example: '5',
      conflicts: ['seed', 'seeds'],
    },
    'time-limit': {
      value: 'SECONDS',
      about: 'How long clients write, in virtual time. Default: 60',
      example: '20',
    },
    rate: { value: 'N', about: 'Requests per second, across all clients. Default: 5', example: '100' },
    concurrency: {
      value: 'N',
      about: 'The number of clients; 2n is two for each node. Default: 1n',
      example: '2n',
    },
    latency: {
      value: 'MS',
      about: 'Mean latency between nodes, in milliseconds. Default: 0',
      example: '100',
    },
    'latency-dist': {
      value: 'NAME',
      about: 'constant, uniform or exponential. Default: constant',
      example: 'exponential',
    },
    nemesis: {
      value: 'KINDS',
      about: `The faults to inject, separated by commas: ${faultKinds.join(', ')}`,
      example: 'partition,kill',
    },
    'nemesis-interval': {
      value: 'SECONDS',
      about: 'Mean time between two faults. Default: 10',
      example: '5',
    },
    topology: {
      value: 'NAME',
      about: `For broadcast: ${topologies.join(', ')}. Default: grid`,
      example: 'tree3',
    },
    'consistency-models': {
      value: 'LEVELS',
      about:
        'For transactions: the isolation levels to check, separated by commas. Default: strict-serializable',
      example: 'read-committed',
    },
    availability: {
      value: 'SHARE',
      about: 'For how much of the time requests must succeed: total, or a number from 0 to 1. Default: any',
      example: 'total',
    },
    'key-count': { value: 'N', about: 'The number of keys. Default: 5', example: '10' },
    'max-txn-length': {
      value: 'N',
      about: 'The maximum number of operations per transaction. Default: 4',
      example: '2',
    },
    'max-writes-per-key': {
      value: 'N',
      about: 'For transactions and kafka: replace a key with a new one after this many writes. Default: 16',
      example: '16',
    },
    ...Object.fromEntries(
      ['log-stderr', 'log-net-send', 'log-net-recv'].map((name) => [
        name,
        { about: 'Ignored: the HTML report of a failure always shows this', hidden: true },
      ]),
    ),
    ...Object.fromEntries([
      ...['leave-db-running', 'logging-json', 'no-ssh', 'strict-host-key-checking'].map((name) => [
        name,
        ofJepsen,
      ]),
      ...['username', 'password', 'ssh-private-key'].map((name) => [name, { ...ofJepsen, value: 'TEXT' }]),
    ]),
    ...Object.fromEntries(
      runOptions.map((name) => [name, { ...run.options[name]!, group: 'As in skerry run' }]),
    ),
  },
  examples: [
    ['skerry maelstrom test -w echo --bin echo.js --node-count 1', 'the first exercise'],
    [
      'skerry maelstrom test -w broadcast --bin broadcast.js --nemesis partition --seeds 100',
      'a hundred runs with partitions; the first failure is shrunk and explained',
    ],
  ],
  details: `Runs unmodified Gossip Glomers solutions and other Maelstrom nodes on simulated machines. The scenario is written \
to ${folder}, where you can change it and run it again. The program gets the arguments; put -- before them if one begins with a dash.`,
  run: testCommand,
};

export const maelstromNode: Command = {
  name: 'maelstrom node',
  takes: '<protocol|./protocol.ts>',
  options: { set: protocolOption },
  examples: [['skerry maelstrom node raft', "run Raft as a node in the real Maelstrom's lin-kv workload"]],
  run: nodeCommand,
};

async function testCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const workload = workloadOf(given);
  const bin = given.text('bin');
  if (bin === undefined)
    throw new UsageError('--bin is missing', 'Specify the program that each node runs: --bin node.js');
  if (!existsSync(bin)) throw new UsageError(`there is no program ${bin}`);
  if (isGoBinary(bin) && !(await import('../../programs/linux/load.ts')).isLinuxAvailable())
    context.terminal.say(
      `${bin} will run in real time. To simulate it, name its Go package instead, as in --bin ./cmd/echo`,
    );
  const program = basename(resolve(bin)).replace(/\.\w+$/, '');
  const file = `${folder}/${program === workload ? '' : `${program}-`}${workload}.yaml`;
  await writeWithFolder(file, formatScenario(workload, bin, file, given)).catch(unwritable(file));
  const seeds = positiveCount('test-count', given.text('test-count'));
  return run.run(given.for(run, [file], seeds === undefined ? {} : { seeds: String(seeds) }), context);
}

/** Runs until Maelstrom closes the standard input. */
async function nodeCommand(given: ParsedArgs, { terminal, signal }: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const { runMaelstromNode } = await import('../../sweep/real/maelstrom.ts');
  const usage = 'skerry maelstrom node raft';
  const { protocol } = await protocolNamed(given.positional[0], usage);
  if (protocol.clients.kv === undefined) {
    throw new UsageError(`${protocol.name} is not a key-value store, which the lin-kv workload requires`);
  }
  const input = createInterface({ input: process.stdin });
  signal.addEventListener('abort', () => input.close(), { once: true });
  await runMaelstromNode({
    protocol,
    input,
    options: parseOptionValues(given.list('set'), protocol.options, protocol),
    output: (line) => terminal.print(line),
    onLog: (event, detail) => terminal.say(`${event} ${JSON.stringify(detail ?? {})}`),
  });
  return exitCodes.ok;
}
