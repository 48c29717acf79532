/** The web servers and workers of a service, on real Node. */
import { type ChildProcess, spawn } from 'node:child_process';
import { features } from '../catalogue/features.ts';
import type { Spec } from '../spec.ts';
import { end, loopback, printed } from './servers.ts';

interface Member {
  /** The feature whose worker it is. A web server has none. */
  readonly worker?: string;
  readonly crashes: boolean;
  child?: ChildProcess;
  port?: number;
}

export class Processes {
  readonly #members: readonly Member[];
  readonly #folder: string;
  readonly #env: Readonly<Record<string, string>>;

  constructor({ parts, deployments }: Spec, folder: string, env: Readonly<Record<string, string>>) {
    const copies = (count: number, member: Member) => Array.from({ length: count }, () => ({ ...member }));
    const workers = parts.flatMap(({ feature }) => {
      const { count = 0, crashes = false } = features[feature]!.worker ?? {};
      return copies(count, { worker: feature, crashes });
    });
    this.#members = [...copies(deployments.includes('replicas') ? 2 : 1, { crashes: true }), ...workers];
    this.#folder = folder;
    this.#env = env;
  }

  /** The ports of the web servers, which change with each start. */
  get ports(): number[] {
    return this.#members.filter(({ worker }) => worker === undefined).map(({ port }) => port!);
  }

  /** Starts all that are not running. */
  async start(): Promise<void> {
    const stopped = this.#members.filter(({ child }) => child === undefined);
    await Promise.all(stopped.map((member) => this.#launch(member)));
  }

  /** Kills those that the deployment `crashes` kills. */
  crash(): Promise<void> {
    return kill(this.#members.filter(({ crashes }) => crashes));
  }

  stop(): Promise<void> {
    return kill(this.#members);
  }

  async #launch(member: Member): Promise<void> {
    const env = { ...this.#env, HOST: loopback, PORT: '0', POLL_MS: '20', WORKER: member.worker };
    member.child = spawn(process.execPath, ['server.js'], { cwd: this.#folder, env });
    const [, port] = await printed(member.child, /^ready ?(\d*)\n/m);
    member.port = Number(port);
  }
}

async function kill(members: readonly Member[]): Promise<void> {
  const children = members.flatMap(({ child }) => child ?? []);
  for (const member of members) member.child = undefined;
  await Promise.all(children.map((child) => end(child, 'SIGKILL')));
}
