/** Runs a command of the user's for real, and records the requests that its servers answer. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parsed } from '../../http/messages.ts';
import type { Loaded } from '../../load/load.ts';
import { createTemporaryFolder } from '../../modules/temporary-folder.ts';
import { entriesOf } from '../../scenario/machines/spec.ts';
import { UsageError } from '../../usage-error.ts';
import { exchangesOf, type RecordedExchange } from './har.ts';
import { preloadText } from './preload.ts';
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

/** Shows the user a line about the recording. */
export type Say = (line: string) => void;

/**
 * @param draft the scenario whose databases, mocks and variables the command gets
 * @throws UsageError the command cannot be isolated, and the user has not agreed to run it anyway
 */
export async function recordCommand(command: string, draft: Loaded, say: Say): Promise<RecordedExchange[]> {
  const folder = createTemporaryFolder(join(realpathSync(tmpdir()), 'skerry-recording-'));
  const [log, preload] = [join(folder, 'log'), join(folder, 'preload.cjs')];
  const env = {
    ...process.env,
    NODE_OPTIONS: `--require ${JSON.stringify(preload)} ${process.env.NODE_OPTIONS ?? ''}`,
  };
  try {
    writeFileSync(log, '');
    writeFileSync(preload, preloadText(log, true));
    const obstacle =
      process.platform === 'linux'
        ? await runIsolated({ command, env, folder }, draft, say)
        : 'isolation requires Linux';
    if (obstacle !== undefined) {
      await askForConsent(`"${command}" cannot be isolated from your real databases here: ${obstacle}`, say);
      writeFileSync(preload, preloadText(log, false));
      reportStatus(
        await statusOf(
          spawn(command, { shell: true, env, detached: process.platform !== 'win32', stdio: ['pipe', 2, 2] }),
        ),
        say,
      );
    }
    return exchangesOf(readFileSync(log, 'utf8').split('\n').map(parsed));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns the reason if the command could not be isolated, in which case it has not run. */
async function runIsolated(
  plan: Omit<SandboxPlan, 'hosts' | 'ports'>,
  draft: Loaded,
  say: Say,
): Promise<string | undefined> {
  const { machines } = draft.scenario;
  // Test runners only set NODE_ENV if it has no value yet, so leave it to them.
  const {
    NODE_ENV: _mode,
    NODE_OPTIONS: _options,
    ...variables
  } = entriesOf(machines, 'program')[0]?.[1].env ?? {};
  const env = { ...plan.env, ...variables, ...sandboxVariables };
  const listeners: Server[] = [];
  let child: ChildProcess | undefined;
  const servers = new ThrowawayServers(({ message }) => {
    say(`The recording ended early because a throwaway database stopped: ${message}`);
    child?.kill('SIGKILL');
  });
  try {
    await servers.start(draft);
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
        say(`Recording "${plan.command}" with throwaway databases. Press Ctrl-C to end the recording.`);
      } else if (message.kind === 'publish') void publish(message.port, child!, say);
      else
        listeners.push(
          listener.on('connection', (socket) =>
            servers.ports.get(message.port)!(socket.on('error', () => {})),
          ),
        );
    });
    child.send(
      { ...plan, env, hosts: Object.keys(machines), ports: [...servers.ports.keys()] } satisfies SandboxPlan,
      () => {},
    );
    const status = await statusOf(child);
    if (!hasStarted && status !== null) return complaint.split('\n')[0];
    reportStatus(status, say);
    return undefined;
  } finally {
    servers.close();
    for (const listener of listeners) listener.close();
  }
}

async function publish(port: number, sandbox: ChildProcess, say: Say): Promise<void> {
  const listener = createServer();
  const listen = (at: number) => once(listener.listen(at, '127.0.0.1'), 'listening');
  await listen(port).catch(() => listen(0));
  const url = `http://127.0.0.1:${(listener.address() as AddressInfo).port}`;
  sandbox.send(port, listener, () => listener.close(() => say(`Its port ${port} is open at ${url}`)));
}

/** Waits for a process group. Meanwhile, Ctrl-C ends that group instead of skerry, and the result is then null. */
async function statusOf(child: ChildProcess): Promise<number | null> {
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
  const status = await new Promise<number | null>((done) => child.on('close', done));
  for (const listener of usual) process.on('SIGINT', listener);
  process.off('SIGINT', stop).off('SIGTERM', stop);
  return status;
}

function reportStatus(status: number | null, say: Say): void {
  if (status) say(`The command exited with status ${status}. Its successful requests are still used.`);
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
    'The command was not run. In a terminal, you can agree to run it anyway. You can also pass a HAR file: --record session.har',
  );
}
