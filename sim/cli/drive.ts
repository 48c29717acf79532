/** `skerry drive`: runs the clients of a workload against real servers, and records a history. */
import {
  checkJson,
  checkText,
  type DriveReport,
  driveData,
  driveText,
  duration,
  grouped,
} from '../../reports/index.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { type Checker, checkers, type HistoryEvent, hintFor, listed, type Workload } from '../index.ts';
import { version } from '../installation.ts';
import { type Abouts, type Driven, drive as start } from '../real/drive.ts';
import { LineFile } from '../real/line-file.ts';
import type { LoadFigures } from '../real/load.ts';
import type { Chosen } from '../real/protocol.ts';
import { judgeFile } from '../runner/histories/judging.ts';
import { milliseconds, quoted, reporting, sentence, shellWord } from './arguments.ts';
import { buildReport, checkerNamed, refuse } from './check-report.ts';
import { checkNames, parseAddresses, parseOptionValues, protocolNamed } from './cluster.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { codeOfVerdict, type ExitCode, exitCodes, worst } from './exit.ts';
import { loadSecurity, securityOptions } from './security.ts';
import type { Terminal } from './terminal.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const usage = 'skerry drive raft --servers n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003';
const historyDefault = '.skerry/history.jsonl';
const defaults = { clients: 5, rate: 100, keys: 5, operations: 1000, waitMs: 10_000 };
const countMax = 1_000_000_000;
const clientsMax = 1000;
const redrawMs = 200;

export const drive: Command = {
  name: 'drive',
  takes: '<protocol|./protocol.ts> --servers …',
  operands: async () => [...catalogue.protocols.keys()],
  options: {
    servers: {
      value: 'NAME=HOST:PORT,…',
      about: 'All servers',
      example: 'n1=127.0.0.1:7001,n2=127.0.0.1:7002',
      repeatable: true,
    },
    workload: {
      value: 'NAME',
      about: 'What the clients do. Default: the first one that the protocol has a client for',
      example: 'kv',
    },
    clients: { value: 'N', about: `The number of clients. Default: ${defaults.clients}`, example: '10' },
    rate: {
      value: 'N',
      about: `Operations per second of all clients together, if the servers keep up. Default: ${defaults.rate}`,
      example: '500',
    },
    keys: {
      value: 'N',
      about: `The number of keys that they share. Default: ${defaults.keys}`,
      example: '1',
    },
    operations: {
      value: 'N',
      about: `The number of operations. Default: ${grouped(defaults.operations)}, or as many as --duration allows`,
      example: '10000',
    },
    duration: { value: 'TIME', about: 'How long', example: '30s' },
    wait: {
      value: 'TIME',
      about: `How long to wait for servers that do not answer. Default: ${duration(defaults.waitMs)}`,
      example: '30s',
    },
    history: {
      value: 'PATH',
      about: `The file for the history. Default: ${historyDefault}`,
      example: 'history.jsonl',
    },
    check: { about: 'Judge the history like skerry check' },
    model: {
      value: 'M',
      about: 'The model for --check. Default: that of the workload',
      example: 'causal',
    },
    option: {
      value: 'NAME=VALUE',
      about: 'An option of the protocol, if it differs from the servers; may be repeated',
      example: 'requestTimeout=2s',
      repeatable: true,
    },
    set: {
      value: 'NAME=VALUE',
      about: 'An option of the workload; may be repeated',
      example: 'gets=8',
      repeatable: true,
    },
    ...securityOptions,
    reporter: { value: 'NAME', about: 'default: for people; json: one JSON object', example: 'json' },
  },
  examples: [
    [`${usage} --check`, 'a thousand operations on a map, judged'],
    [
      'skerry drive ids/snowflake --servers n1=10.0.0.1:7001 --clients 50 --rate 5000 --duration 1m',
      'a minute of many clients',
    ],
  ],
  details: `Each run uses its own keys and client names, so its history starts from an empty state. Protocol options are read from \
the servers. The history is written as JSON Lines, one event per line, with times in microseconds of the monotonic clock; \
skerry check reads it. An operation whose result is unknown is recorded as "info".
Exit codes: 0 done, and the history is correct if a check was given; 1 the history is not correct, or a client threw an \
unexpected error; 2 unknown: no server answered, no operation succeeded, or nothing finished for a minute; 64 bad \
arguments; 70 internal error; 130 interrupted. A server that never answers is reported, but is not a failure as long as \
others do.`,
  run: driveCommand,
};

interface Plan {
  readonly chosen: Chosen;
  readonly workload: Workload;
  readonly servers: Readonly<Record<string, string>>;
  readonly history: string;
  /** The checker for the history, with `--check`. */
  readonly checker: Checker | undefined;
}

async function driveCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(1);
  const plan = await buildPlan(given);
  const [reporter = 'default'] = reporting(given.list('reporter'), ['default', 'json']).printed;
  const file = await LineFile.open(plan.history).catch((error) => {
    throw new UsageError(`the history cannot be written to ${plan.history}: ${fileTrouble(error)}`);
  });
  let driven: Driven;
  try {
    driven = await driveServers(given, plan, session, (event) => file.add(eventLine(event)));
  } finally {
    await file.close().catch((error) => {
      throw new UsageError(`the history could not be written to ${plan.history}: ${fileTrouble(error)}`);
    });
  }
  const report = driveReport(plan, given, driven);
  const { palette, columns, printText } = session.terminal;
  if (reporter === 'default') printText(driveText(report, { palette, nameWidth: 0, columns }));
  const judged =
    plan.checker !== undefined && driven.begun > 0
      ? await judgedHistory(plan.checker, plan.history, session)
      : undefined;
  if (reporter === 'json') {
    const check = judged && JSON.parse(checkJson(judged));
    printText(JSON.stringify({ ...driveData(report), check }, null, 2));
  } else if (judged !== undefined) {
    printText(checkText(judged, { palette, nameWidth: 0, columns }));
  }
  return worst([
    codeOfDrive(driven),
    ...(judged === undefined ? [] : [codeOfVerdict(judged.verdict)]),
    ...(session.signal.aborted ? [exitCodes.interrupted] : []),
  ]);
}

/** A Jepsen-style event, which `skerry check` reads. */
function eventLine({ process, client, type, f, key, value, ok, atUs }: HistoryEvent): string {
  return JSON.stringify({ process, client, type, f, key, value, ok, atUs });
}

async function buildPlan(given: ParsedArgs): Promise<Plan> {
  const chosen = await protocolNamed(given.positional[0], usage);
  const servers = parseAddresses(given.list('servers'), '--servers');
  if (Object.keys(servers).length === 0) {
    throw new UsageError('--servers is missing: which servers are there?', `For example: ${usage}`);
  }
  checkNames(chosen.protocol, Object.keys(servers), '--servers');
  const workload = workloadNamed(chosen, given.text('workload'));
  const checker = given.flag('check') ? createChecker(chosen, workload, given.text('model')) : undefined;
  return { chosen, workload, servers, history: given.text('history') ?? historyDefault, checker };
}

/**
 * By default, the model of the workload, or the first of its checks that only needs a history.
 * @throws Mistake there is no such model, or none was named and the workload has none
 */
function createChecker({ catalogue }: Chosen, workload: Workload, name: string | undefined): Checker {
  if (name !== undefined) return checkerNamed(name);
  const isJudged = ({ checks }: Workload) =>
    checks.some((one) => catalogue.checks.get(one)?.kind === 'history');
  const names = workload.model !== undefined && isJudged(workload) ? [workload.model] : workload.checks;
  const checker = names.map((one) => checkers.get(one)).find((one) => one !== undefined);
  if (checker !== undefined) return checker;
  throw new UsageError(
    `--check: the workload ${quoted(workload.name)} has no default model`,
    'Choose one, such as --model causal; skerry check --help lists them all.',
    'Without --check, the history is still recorded.',
  );
}

/** @throws Mistake there is no such workload, or the protocol has no client for it */
function workloadNamed({ protocol, catalogue }: Chosen, name: string | undefined): Workload {
  const all = [...catalogue.workloads.values()];
  const served = all.filter(({ needs }) => needs.of(protocol) !== undefined);
  const has =
    served.length === 0
      ? `${protocol.name} has no client that a workload could use.`
      : `${protocol.name} can serve ${listed(served.map((workload) => workload.name))}.`;
  if (name === undefined) {
    if (served[0] !== undefined) return served[0];
    throw new UsageError(has);
  }
  const workload = catalogue.workloads.get(name);
  if (workload === undefined) {
    const hint = hintFor(
      name,
      served.map((one) => one.name),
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

function count(
  given: ParsedArgs,
  name: string,
  otherwise: number | undefined,
  max = countMax,
): number | undefined {
  const text = given.text(name);
  if (text === undefined) return otherwise;
  const value = /^\d{1,10}$/.test(text) ? Number(text) : 0;
  if (value >= 1 && value <= max) return value;
  throw new UsageError(`--${name} ${quoted(text)} is not a whole number from 1 to ${grouped(max)}`);
}

async function driveServers(
  given: ParsedArgs,
  { chosen, workload, servers }: Plan,
  { terminal, signal }: Session,
  onEvent: (event: HistoryEvent) => void,
): Promise<Driven> {
  const { protocol } = chosen;
  const durationMs = milliseconds('duration', given.text('duration'));
  const operations = count(given, 'operations', durationMs === undefined ? defaults.operations : undefined);
  // Report invalid options before waiting for the servers.
  const own = (abouts: Abouts) => {
    const theirs = [...abouts.values()].find((about) => about !== undefined)?.options;
    return parseOptionValues(given.list('option'), protocol.options, '--option', show(protocol.name), theirs);
  };
  own(new Map());
  const security = await loadSecurity(given);
  const workloadOptions = parseOptionValues(
    given.list('set'),
    workload.options,
    '--set',
    show(workload.name),
  );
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
        terminal.say(terminal.sayPalette.doubt(`no connection to ${peer}: ${reason}`)),
      clients: count(given, 'clients', defaults.clients, clientsMax)!,
      rate: count(given, 'rate', defaults.rate)!,
      keys: count(given, 'keys', defaults.keys)!,
      waitMs: milliseconds('wait', given.text('wait')) ?? defaults.waitMs,
      options: (abouts) => {
        checkAbouts(protocol.name, servers, abouts);
        return own(abouts);
      },
      onWaiting: (missing) => {
        terminal.say(terminal.sayPalette.faint(`waiting for ${listed(missing)}`));
      },
      onSilent: (silent) => {
        if (silent.length === 0) return;
        const text = `warning: ${listed(silent)} did not answer; the clients begin without`;
        terminal.say(terminal.sayPalette.doubt(text));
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

/** @throws Mistake the servers run another protocol, or know other servers */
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
      'Clients count majorities, and find keys, by this list.',
    );
  }
}

const show = (name: string): string => `skerry show ${shellWord(name)}`;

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

function driveReport({ chosen, workload, history }: Plan, given: ParsedArgs, driven: Driven): DriveReport {
  const { begun, ok, fail, info, ...rest } = driven;
  return {
    ...rest,
    version: version(),
    protocol: chosen.protocol.name,
    workload: workload.name,
    clients: count(given, 'clients', defaults.clients, clientsMax)!,
    operations: { begun, ok, fail, info },
    history,
  };
}

function codeOfDrive({ end, ok, uncaught }: Driven): ExitCode {
  if (uncaught.length > 0) return exitCodes.violation;
  if (end === 'interrupted') return exitCodes.interrupted;
  return ok === 0 || end === 'stalled' ? exitCodes.inconclusive : exitCodes.ok;
}

/** Undefined after an interrupt. */
async function judgedHistory(checker: Checker, history: string, { signal }: Session) {
  if (signal.aborted) return undefined;
  const startMs = performance.now();
  const judged = await judgeFile({ path: history, checker: checker.name, format: 'json-lines', signal });
  if (judged === undefined) return undefined;
  refuse(judged);
  const report = buildReport(judged, checker, undefined, performance.now() - startMs);
  if (report.verdict !== 'failed') return report;
  const command = `skerry check ${shellWord(history)} --model ${checker.name} --core core.jsonl`;
  return { ...report, next: { command, about: 'keep these operations alone' } };
}
