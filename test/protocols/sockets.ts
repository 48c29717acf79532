/** Real hosts in the process of a test, and bare connections to them. */
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from 'vitest';
import { encodeFrame, frameVersion } from '../../protocols/node/frames.ts';
import { type NodeHost, type NodeHostOptions, nodeHost } from '../../protocols/node-host.ts';
import type { LooseHost } from '../contract/lab.ts';
import { startPacedClock } from '../contract/paced-clock.ts';

export interface Sockets {
  /** The folder that contains those of the hosts; a new one for each test. */
  folder(): string;
  /** Creates a host that listens on a free port unless the options say otherwise. It ends with the test. */
  boot(id: string, options?: Partial<NodeHostOptions>): Promise<NodeHost>;
  /** Opens a TCP connection. */
  dial(port: number): Promise<{ readonly socket: Socket; readonly isClosed: () => boolean }>;
}

/** Each test of the file runs with a paced clock. */
export function useSockets(): Sockets {
  let folder = '';
  const nodes: NodeHost[] = [];
  const sockets: Socket[] = [];
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skerry-'));
    return startPacedClock().stop;
  });
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await Promise.all(nodes.splice(0).map((node) => node.kill()));
    await rm(folder, { recursive: true });
  });
  return {
    folder: () => folder,
    async boot(id, options = {}) {
      const listen = { host: '127.0.0.1', port: 0 };
      const node = await nodeHost({ id, listen, peers: {}, folder: join(folder, id), ...options });
      nodes.push(node);
      return node;
    },
    async dial(port) {
      const socket = connect(port, '127.0.0.1');
      sockets.push(socket);
      let closed = false;
      socket.on('error', () => {});
      socket.on('close', () => {
        closed = true;
      });
      await new Promise((resolve) => socket.once('connect', resolve));
      socket.resume();
      return { socket, isClosed: () => closed };
    },
  };
}

/** Starts an empty program, and returns the `Host` that it got. */
export function hostOf(node: NodeHost): LooseHost {
  let host: LooseHost | undefined;
  void node.run((given: LooseHost) => {
    host = given;
  });
  return host!;
}

export async function eventually(look: () => boolean): Promise<void> {
  const until = performance.now() + 20_000;
  while (!look() && performance.now() < until) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(look()).toBe(true);
}

/** The first frame of a connection. */
export const hello = (to: string, from = 'stranger'): Buffer =>
  encodeFrame({ type: 'hello', version: frameVersion, from, to });
