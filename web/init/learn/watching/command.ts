/** Runs a command of the user's for real, and watches which programs it starts. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { entriesOf } from '../../../../sim/engine/scenario/machines/spec.ts';
import { parsed } from '../../../../sim/http/messages.ts';
import { type Database, serviceAt, usualPorts } from '../../../../sim/init/reading/environment.ts';
import { createTemporaryFolder } from '../../../../sim/platform/temporary-folder.ts';
import { UsageError } from '../../../../sim/platform/usage-error.ts';
import { foldersBelow, isFile, textIn } from '../../../../sim/programs/commands/files.ts';
import type { Loaded } from '../../../../sim/sweep/load/load.ts';
import { preloadText, type WatchedProcess } from './preload.ts';
import { isOfProject, programsIn, type WatchedStart } from './programs.ts';
import type { SandboxMessage, SandboxPlan } from './sandbox.ts';
import { ThrowawayServers } from './servers.ts';

const namespaces = ['--map-root-user', '--net', '--ipc', '--pid', '--mount-proc', '--kill-child'];
const sandboxVariables = {
  // The mocks answer for any host with one certificate.
  NODE_TLS_REJECT_UNAUTHORIZED: '0',
  // The command sees itself as root, and would otherwise collide with the real root user's caches in /tmp.
  TMPDIR: '/dev/shm',
  npm_config_update_notifier: 'false',
};

/** Shows the user a line about the command. */
export type Say = (line: string) => void;

/**
 * A command has settled once no process has started, listened or connected for this long. The time depends on who is listening so far: the
 * project's own server, some other server, or nobody.
 */
const quietMs = { ofProject: 3_000, other: 20_000, none: 60_000 };
const startMsMax = 180_000;

/**
 * Runs a command until its programs have settled. Undefined if it has ended by itself.
 * @param draft the scenario whose databases, mocks and variables the command gets
 * @throws UsageError the command cannot be isolated, and the user has not agreed to run it anyway
 */
export async function watchCommand(
  command: string,
  draft: Loaded,
  say: Say,
): Promise<WatchedStart | undefined> {
  const folder = createTemporaryFolder(join(realpathSync(tmpdir()), 'skerry-watching-'));
  const [log, preload] = [join(folder, 'processes'), join(folder, 'preload.cjs')];
  const env = {
    ...process.env,
    NODE_OPTIONS: `--require ${JSON.stringify(preload)} ${process.env.NODE_OPTIONS ?? ''}`,
  };
  const { hosts, ports } = databaseAddresses(command);
  const watched = () => {
    const all = textIn(log)
      .split('\n')
      .map(parsed)
      .filter((line): line is WatchedProcess => line instanceof Object);
    const latest = [...new Map(all.map((facts) => [facts.pid, facts])).values()];
    return { ports, processes: latest.sort((left, right) => left.startMs - right.startMs) };
  };
  const hasSettled = (sinceMs: number) => {
    const [server] = programsIn(watched());
    const waitMs = quietMs[server === undefined ? 'none' : isOfProject(server) ? 'ofProject' : 'other'];
    return Date.now() > Math.min(statSync(log).mtimeMs + waitMs, sinceMs + startMsMax);
  };
  // Only report programs if we stopped the command ourselves. If it exited on its own, nothing is still running, even though the log may
  // suggest so: a process that the command killed cannot log its exit.
  let hasPrograms = false;
  const wait = async (child: ChildProcess) => {
    const status = await statusOf(child, hasSettled);
    hasPrograms = status === null;
    return status;
  };
  try {
    writeFileSync(log, '');
    writeFileSync(preload, preloadText(log, true));
    const isolated =
      process.platform === 'linux'
        ? await runIsolated({ command, env, folder, hosts }, { ports, wait }, draft, say)
        : 'isolation requires Linux';
    if (typeof isolated === 'string') {
      await askForConsent(`"${command}" cannot be isolated from your real databases here: ${isolated}`, say);
      writeFileSync(preload, preloadText(log, false));
      const detached = process.platform !== 'win32';
      reportStatus(await wait(spawn(command, { shell: true, env, detached, stdio: ['pipe', 2, 2] })), say);
    }
    const start = {
      ...watched(),
      inherited: { PGHOST: 'localhost', ...env },
      ...(typeof isolated === 'object' && isolated),
    };
    return hasPrograms ? start : undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Where the command may look for its databases: at their usual ports, and at the addresses in its variables and the project's small files. */
function databaseAddresses(command: string) {
  const files = foldersBelow('.', 1).flatMap((folder) =>
    readdirSync(folder).map((name) => join(folder, name)),
  );
  const read = (file: string) => {
    try {
      return isFile(file) && statSync(file).size < 2 ** 16 ? textIn(file) : '';
    } catch {
      return '';
    }
  };
  const text = [
    command,
    ...Object.entries(process.env).map((pair) => pair.join('=')),
    ...files.map(read),
  ].join('\n');
  const ports = new Map(
    Object.entries(usualPorts).map(([service, port]) => [port, service as Database['service']]),
  );
  const hosts = new Set<string>();
  const inUrls = text.matchAll(/\b((?:postgres(?:ql)?|rediss?):\/\/)(?:\S*@)?([\w.-]+):?(\d*)/g);
  const inVariables = text.matchAll(/\b([A-Z_]+)=["']?(?:([\w.-]+):)?(\d+)(?![\w.])/g);
  for (const [, schemeOrName = '', host, port] of [...inUrls, ...inVariables]) {
    const service = serviceAt(schemeOrName, schemeOrName);
    if (service && host) hosts.add(host);
    if (service && Number(port) > 1023 && Number(port) < 2 ** 16 && !ports.has(Number(port)))
      ports.set(Number(port), service);
  }
  return { ports, hosts: [...hosts] };
}

/** Returns what the throwaway Postgres has seen, or the reason if the command could not be isolated, in which case it has not run. */
async function runIsolated(
  plan: Omit<SandboxPlan, 'ports'>,
  { ports, wait }: Pick<WatchedStart, 'ports'> & { wait(child: ChildProcess): Promise<number | null> },
  draft: Loaded,
  say: Say,
): Promise<Pick<WatchedStart, 'login' | 'firstLoginMs' | 'schema'> | string> {
  const { machines } = draft.scenario;
  // Many tools only set NODE_ENV if it has no value yet, so leave it to them.
  const {
    NODE_ENV: _mode,
    NODE_OPTIONS: _options,
    ...variables
  } = entriesOf(machines, 'program')[0]?.[1].env ?? {};
  // Without PGHOST, psql would look for a Unix socket.
  const env = { PGHOST: 'localhost', ...plan.env, ...variables, ...sandboxVariables };
  const listeners: Server[] = [];
  let child: ChildProcess | undefined;
  const servers = new ThrowawayServers(({ message }) => {
    say(`The command was ended early because a throwaway database stopped: ${message}`);
    child?.kill('SIGKILL');
  });
  try {
    await servers.start(draft, ports);
    const prepared =
      entriesOf(machines, 'service').some(([, { init }]) => init.length > 0) &&
      (await servers.schema(plan.folder));
    servers.firstLoginMs = undefined;
    const sandbox = fileURLToPath(new URL('./sandbox.js', import.meta.url));
    child = spawn('unshare', [...namespaces, process.execPath, sandbox], {
      detached: true,
      stdio: ['ignore', 2, 'pipe', 'ipc'],
    });
    let [complaint, hasStarted] = ['', false];
    child
      .on('error', () => (complaint = 'unshare is missing'))
      .stderr!.on('data', (text) => (complaint += text));
    child.on('message', (message: SandboxMessage, listener: Server) => {
      if (message.kind === 'started') {
        hasStarted = true;
        say(`Running "${plan.command}" with throwaway databases, to see what it starts.`);
      } else
        listeners.push(
          listener.on('connection', (socket) =>
            servers.ports.get(message.port)!(socket.on('error', () => {})),
          ),
        );
    });
    child.send(
      {
        ...plan,
        env,
        hosts: [...Object.keys(machines), ...plan.hosts],
        ports: [...servers.ports.keys()],
      } satisfies SandboxPlan,
      () => {},
    );
    const status = await wait(child);
    if (!hasStarted && status !== null) return complaint.split('\n')[0]!;
    reportStatus(status, say);
    const schema = await servers.schema(plan.folder);
    return {
      login: servers.login,
      firstLoginMs: servers.firstLoginMs,
      schema: schema === prepared ? undefined : schema,
    };
  } finally {
    servers.close();
    for (const listener of listeners) listener.close();
  }
}

/** Waits for a process group. Meanwhile, Ctrl-C ends that group instead of skerry, as does `isDone`, and the result is then null. */
async function statusOf(child: ChildProcess, isDone: (sinceMs: number) => boolean): Promise<number | null> {
  const stop = () => {
    if (child.pid === undefined) return;
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      child.kill();
    }
  };
  const usual = process.listeners('SIGINT');
  process.on('SIGINT', stop).on('SIGTERM', stop);
  for (const listener of usual) process.off('SIGINT', listener);
  const sinceMs = Date.now();
  const timer = setInterval(() => isDone(sinceMs) && stop(), 500);
  const status = await new Promise<number | null>((done) => child.on('close', done));
  // The shell may have left processes in the background.
  stop();
  clearInterval(timer);
  for (const listener of usual) process.on('SIGINT', listener);
  process.off('SIGINT', stop).off('SIGTERM', stop);
  return status;
}

function reportStatus(status: number | null, say: Say): void {
  if (status) say(`The command exited with status ${status}.`);
}

async function askForConsent(problem: string, say: Say): Promise<void> {
  if (process.stdin.isTTY && process.stderr.isTTY) {
    say(
      `${problem}. It would use the databases configured in your environment and .env, and might erase their data.`,
    );
    const prompt = createInterface(process.stdin, process.stderr);
    const answer = await new Promise((done) =>
      prompt.on('close', () => done('')).question('Type "yes" to run it anyway: ', done),
    );
    prompt.close();
    if (answer === 'yes') return;
  }
  throw new UsageError(
    problem,
    'The command was not run. In a terminal, you can agree to run it anyway. You can also name the entry file: skerry init src/main.ts',
  );
}
