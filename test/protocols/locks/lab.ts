/** A simulated lock service whose clients follow scripts. */
import {
  coordinationLock,
  type LockClients,
  lockClients,
  raftLock,
  redlockLock,
  replicatedLock,
  singleServerLock,
} from '../../../protocols/locks/main.ts';
import { type Part as Client, runScripts, type Setting as Scripted } from '../scripts.ts';

export interface Part extends Client, LockClients {}

const protocols = {
  'single-node': singleServerLock,
  redlock: redlockLock,
  replicated: replicatedLock,
  raft: raftLock,
  coordination: coordinationLock,
};

export interface Setting extends Pick<Scripted, 'seeds' | 'options' | 'network' | 'disk'> {
  readonly protocol?: keyof typeof protocols;
}

/** Runs one client per script until all have returned, and returns their results in order. */
export function play<T>(
  { protocol = 'single-node', ...setting }: Setting,
  ...scripts: ((part: Part) => Promise<T>)[]
): Promise<T[]> {
  return runScripts(
    { ...setting, protocol: protocols[protocol] },
    scripts.map((script) => (part) => {
      const { sim, host } = part;
      return sim.use(lockClients, (clients) => script({ ...part, ...clients }), host.id);
    }),
  );
}
