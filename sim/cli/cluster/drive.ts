/** `skerry cluster drive`: runs the clients of a workload against real servers, and records a history. */
import { type DriveReport, driveData, driveText, duration, grouped } from '../../../reports/index.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import {
  checkers,
  type HistoryEvent,
  hintFor,
  listed,
  type OptionValues,
  type Workload,
} from '../../engine/index.ts';
import {
  byDefault,
  guaranteesOf,
  guarantorFor,
  ownWorkloadOf,
  workloadDefaults,
} from '../../engine/scenario/guarantees.ts';
import { readOptions } from '../../engine/scenario/notation/options.ts';
import { version } from '../../platform/installation.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { type Abouts, type Driven, drive as start } from '../../sweep/real/drive.ts';
import { LineFile } from '../../sweep/real/line-file.ts';
import type { LoadFigures } from '../../sweep/real/load.ts';
import type { Chosen } from '../../sweep/real/protocol.ts';
import { milliseconds, positiveCount, quoted, sentence, shellWord } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes, worst } from '../exit.ts';
import { jsonOption, serversOption } from '../options.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { loadSecurity, securityOptions } from './security.ts';
import { parseOptionValues, parseServers, protocolNamed } from './servers.ts';

const usage = 'skerry cluster drive raft --servers n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003';
const historyDefault = '.skerry/history.jsonl';
const defaults = { clients: 5, rate: 100, keys: 5, operations: 1000, waitMs: 10_000 };
const protocolPrefix = 'options.';
/** The options that every workload has in addition to its own, as in a scenario. */
const loadOptions = {
  clients: { type: 'integer', default: defaults.clients, min: 1, max: 1000, about: 'The number of clients.' },
  rate: {
    type: 'integer',
    default: defaults.rate,
    min: 1,
    about: 'Operations per second, across all clients.',
  },
  keys: { type: 'integer', default: defaults.keys, min: 1, about: 'The number of keys that they share.' },
} as const;
const redrawMs = 200;

export const drive: Command = {
  name: 'cluster drive',
  takes: '<protocol|./protocol.ts> --servers …',
  operands: async () => [...catalogue.protocols.keys()],
  options: {
    servers: serversOption,
    workload: {
      value: 'NAME',
      about: 'What the clients do. Default: the first one that the protocol has a client for',
      example: 'kv',
    },
    operations: {
      value: 'N',
      about: `The number of operations. Default: ${grouped(defaults.operations)}, or as many as --budget allows`,
      example: '10000',
    },
    budget: {
      value: 'TIME',
      about: `Stop after this time. wait=TIME limits the wait for servers that do not answer; default: ${duration(defaults.waitMs)}`,
      example: '30s',
      parts: ['wait'],
      repeatable: true,
    },
    history: {
      value: 'PATH',
      about: `The file for the history. Default: ${historyDefault}`,
      example: 'history.jsonl',
    },
    set: {
      value: 'NAME=VALUE',
      about: `Set clients (${defaults.clients}), rate (${defaults.rate} per second in total), keys (${defaults.keys}) or an option of \
the workload. options.NAME overrides a protocol option that would otherwise be read from the servers`,
      example: 'clients=10',
      repeatable: true,
    },
    ...securityOptions,
    reporter: jsonOption,
  },
  examples: [
    [usage, 'send a thousand key-value operations'],
    [
      'skerry cluster drive ids/snowflake --servers n1=10.0.0.1:7001 --set clients=50 --set rate=5000 --budget 1m',
      'run 50 clients for a minute',
    ],
  ],
  details: `Each run uses its own keys and client names, so its history starts from an empty state. Protocol options are read from \
the servers. The history is written as JSON Lines, one event per line, with times in microseconds of the monotonic clock; \
skerry check reads it. An operation whose result is unknown is recorded as "info".

Exit codes: 0 done; 1 a client threw; 2 inconclusive: no server \
answered, no operation succeeded, or nothing finished for a minute; 64 bad arguments; 70 internal error; 130 interrupted.`,
  run: driveCommand,
};

interface Plan {
  readonly chosen: Chosen;
  readonly workload: Workload;
  readonly servers: Readonly<Record<string, string>>;
  readonly history: string;
  readonly load: Readonly<Record<keyof typeof loadOptions, number>>;
  readonly workloadOptions: OptionValues;
}

async function driveCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const plan = await buildPlan(given);
  const file = await LineFile.open(plan.history).catch(unwritable(plan.history, 'the history'));
  let driven: Driven;
  try {
    driven = await driveServers(given, plan, context, (event) => file.add(eventLine(event)));
  } finally {
    await file.close().catch(unwritable(plan.history, 'the history'));
  }
  const report = driveReport(plan, driven);
  const { palette, columns, printText } = context.terminal;
  printText(
    given.text('reporter') === 'json'
      ? JSON.stringify(driveData(report), null, 2)
      : driveText(report, { palette, nameWidth: 0, columns }),
  );
  return worst([codeOfDrive(driven), ...(context.signal.aborted ? [exitCodes.interrupted] : [])]);
}

/** A Jepsen-style event, which `skerry check` reads. */
function eventLine({ process, client, type, f, key, value, ok, atUs }: HistoryEvent): string {
  return JSON.stringify({ process, client, type, f, key, value, ok, atUs });
}

async function buildPlan(given: ParsedArgs): Promise<Plan> {
  const chosen = await protocolNamed(given.positional[0], usage);
  const servers = parseServers(chosen.protocol, given.list('servers'));
  if (Object.keys(servers).length === 0) {
    throw new UsageError('--servers is missing: specify the servers to connect to', `For example: ${usage}`);
  }
  const workload = workloadNamed(chosen, given.text('workload'));
  const words = given.list('set').filter((word) => !word.startsWith(protocolPrefix));
  const table = { ...workload.options, ...loadOptions };
  const guarantor = guarantorFor(workload, [byDefault(chosen.protocol)], chosen.catalogue);
  const { values } = readOptions(
    guarantor ? workloadDefaults(workload, guaranteesOf(guarantor)) : {},
    table,
    [],
  );
  const { clients, rate, keys, ...workloadOptions } = parseOptionValues(words, table, workload, values);
  const load = { clients: Number(clients), rate: Number(rate), keys: Number(keys) };
  const history = given.text('history') ?? historyDefault;
  return { chosen, workload, servers, history, load, workloadOptions };
}

/** The model of a workload, or the first of its checks that only needs a history. */
function modelOf({ catalogue }: Chosen, workload: Workload): string | undefined {
  const isJudged = ({ checks }: Workload) =>
    checks.some((checkName) => catalogue.checks.get(checkName)?.kind === 'history');
  const names = workload.model !== undefined && isJudged(workload) ? [workload.model] : workload.checks;
  return names.find((name) => checkers.has(name));
}

/** @throws UsageError there is no such workload, or the protocol has no client for it */
function workloadNamed({ protocol, catalogue }: Chosen, name: string | undefined): Workload {
  const all = [...catalogue.workloads.values()];
  const served = all.filter(({ needs }) => needs.of(protocol) !== undefined);
  const has =
    served.length === 0
      ? `${protocol.name} has no client that a workload could use.`
      : `${protocol.name} can serve ${listed(served.map((workload) => workload.name))}.`;
  if (name === undefined) {
    const usual = ownWorkloadOf(byDefault(protocol), catalogue);
    if (usual !== undefined) return usual;
    throw new UsageError(has);
  }
  const workload = catalogue.workloads.get(spelledAsKnown(name, catalogue.workloads.keys()));
  if (workload === undefined) {
    const hint = hintFor(
      name,
      served.map((entry) => entry.name),
    );
    throw new UsageError(
      `there is no workload ${quoted(name)}`,
      hint?.startsWith('did') ? sentence(hint) : undefined,
      has,
    );
  }
  if (served.includes(workload)) return workload;
  throw new UsageError(
    `${protocol.name} has no ${workload.needs.name} client, which the workload ${quoted(name)} needs`,
    has,
  );
}

async function driveServers(
  given: ParsedArgs,
  { chosen, workload, servers, load, workloadOptions }: Plan,
  { terminal, signal }: CommandContext,
  onEvent: (event: HistoryEvent) => void,
): Promise<Driven> {
  const { protocol } = chosen;
  const durationMs = milliseconds('budget', given.text('budget'));
  const operations =
    positiveCount('operations', given.text('operations')) ??
    (durationMs === undefined ? defaults.operations : undefined);
  const words = given
    .list('set')
    .flatMap((word) => (word.startsWith(protocolPrefix) ? word.slice(protocolPrefix.length) : []));
  // Report invalid options before waiting for the servers.
  const describe = (abouts: Abouts) => {
    const theirs = [...abouts.values()].find((about) => about !== undefined)?.options;
    return parseOptionValues(words, protocol.options, protocol, theirs);
  };
  describe(new Map());
  const security = await loadSecurity(given);
  let progress: NodeJS.Timeout | undefined;
  try {
    return await start({
      protocol,
      workload,
      servers,
      workloadOptions,
      durationMs,
      operations,
      signal,
      onEvent,
      ...security,
      onPeerFailed: (peer, reason) =>
        terminal.say(terminal.sayPalette.caution(`no connection to ${peer}: ${reason}`)),
      ...load,
      waitMs: milliseconds('budget wait', given.text('budget wait')) ?? defaults.waitMs,
      options: (abouts) => {
        checkAbouts(protocol.name, servers, abouts);
        return describe(abouts);
      },
      onWaiting: (missing) => {
        terminal.say(terminal.sayPalette.faint(`waiting for ${listed(missing)}`));
      },
      onSilent: (silent) => {
        if (silent.length === 0) return;
        const text = `warning: ${listed(silent)} did not answer; starting the clients anyway`;
        terminal.say(terminal.sayPalette.caution(text));
      },
      onStart: (standing) => {
        progress = shown(terminal, standing, operations);
      },
    });
  } finally {
    clearInterval(progress);
    terminal.rewrite('');
  }
}

/** @throws UsageError the servers run another protocol, or know other servers */
function checkAbouts(protocol: string, servers: Plan['servers'], abouts: Abouts): void {
  for (const [id, about] of abouts) {
    if (about === undefined) continue;
    if (about.protocol !== protocol) {
      throw new UsageError(
        `${id} runs ${about.protocol}, not ${protocol}`,
        'Check the protocol and --servers.',
      );
    }
    const missing = about.peers.filter((peer) => !Object.hasOwn(servers, peer));
    if (missing.length === 0) continue;
    throw new UsageError(
      `--servers must name all servers, and ${id} knows ${listed(about.peers)}: ${listed(missing)} ${missing.length === 1 ? 'is' : 'are'} missing`,
      'Clients use this list to count majorities and to locate keys.',
    );
  }
}

/** A progress line that is rewritten on terminals. */
function shown(terminal: Terminal, standing: () => LoadFigures, operations: number | undefined) {
  if (!terminal.isLive) return undefined;
  return setInterval(() => {
    const { begun, ok, fail, info, loadMs } = standing();
    const of = operations === undefined ? '' : ` of ${grouped(operations)}`;
    const line = `${grouped(begun)}${of} operations   ${grouped(ok)} ok, ${grouped(fail)} refused, ${grouped(info)} unknown   ${duration(loadMs)}`;
    terminal.rewrite(terminal.sayPalette.faint(line.slice(0, terminal.sayColumns - 1)));
  }, redrawMs);
}

function driveReport({ chosen, workload, history, load }: Plan, driven: Driven): DriveReport {
  const { begun, ok, fail, info, ...rest } = driven;
  return {
    ...rest,
    version: version(),
    protocol: chosen.protocol.name,
    workload: workload.name,
    clients: load.clients,
    operations: { begun, ok, fail, info },
    history,
    ...(begun > 0 && {
      next: `skerry check ${shellWord(history)} --model ${modelOf(chosen, workload) ?? 'MODEL'}`,
    }),
  };
}

function codeOfDrive({ end, ok, uncaught }: Driven): ExitCode {
  if (uncaught.length > 0) return exitCodes.violation;
  if (end === 'interrupted') return exitCodes.interrupted;
  return ok === 0 || end === 'stalled' ? exitCodes.inconclusive : exitCodes.ok;
}
