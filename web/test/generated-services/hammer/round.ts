/** One round of the hammer: it starts a service on empty servers, sends a crowd to one feature, and checks the invariant. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Aftermath, Row } from '../catalogue/entries.ts';
import { features } from '../catalogue/features.ts';
import { schemaOf } from '../program.ts';
import { envelopeOf } from '../scenario.ts';
import type { Spec } from '../spec.ts';
import { Processes } from './processes.ts';
import type { Servers } from './servers.ts';
import { type Surroundings, surround } from './surroundings.ts';
import { type Answer, type Crowd, Traffic } from './traffic.ts';

export interface Target {
  readonly spec: Spec;
  readonly feature: string;
  /** The folder to which the service has been written. */
  readonly folder: string;
  readonly servers: Servers;
}

export interface Attack extends Crowd {
  readonly kills?: boolean;
  /** How often the crowd comes. The invariant is checked each time. */
  readonly waves?: number;
}

interface Round {
  readonly surroundings: Surroundings;
  readonly processes: Processes;
  readonly traffic: Traffic;
}

const backlogWaitMs = 30_000;

/** Returns what went wrong, if anything did. */
export async function playRound(target: Target, attack: Attack): Promise<string | undefined> {
  const { spec, feature, folder, servers } = target;
  await servers.reset(schemaOf(spec));
  const surroundings = await surround(servers);
  const processes = new Processes(spec, folder, surroundings.env);
  const round = { surroundings, processes, traffic: new Traffic(feature, envelopeOf(spec)) };
  try {
    await processes.start();
    for (let wave = 0; wave < (attack.waves ?? 1); wave++) {
      const damage = (await sendWave(round, attack)) ?? (await inspect(round, target));
      if (damage !== undefined) return damage;
    }
    return undefined;
  } finally {
    await processes.stop();
    surroundings.close();
  }
}

/** Returns what is wrong with the answers. */
async function sendWave({ processes, traffic }: Round, attack: Attack): Promise<string | undefined> {
  await traffic.prepare(processes.ports[0]!);
  const crowd = traffic.sendCrowd(attack, processes.ports);
  if (attack.kills) await crashDuring(crowd, traffic, processes);
  await crowd;
  await processes.start();
  const failures = ['server error', 'hang', ...(attack.kills ? [] : ['lost connection'])];
  const failed = traffic.answers.find(({ result }) => failures.includes(result));
  if (failed !== undefined) return `a request ended in a ${failed.result}`;
  const hasWritten = traffic.answers.some(
    ({ request, result }) => request !== 'read' && result === 'success',
  );
  return attack.clients === 1 && !hasWritten ? 'no write succeeded' : undefined;
}

/** Returns what is wrong with the data. */
async function inspect(
  { surroundings, processes, traffic }: Round,
  target: Target,
): Promise<string | undefined> {
  const { feature, servers } = target;
  if (!(await becomesIdle(target))) return 'a job was never done';
  const reads = await Promise.all(processes.ports.map((port) => traffic.send('read', port, randomUUID())));
  if (reads.some(({ result }) => result !== 'success')) return 'the read failed';
  const calls = surroundings.calls.filter(({ path }) => path === `/${feature}`).map(({ body }) => body);
  const shown = reads.map(({ body }) => body);
  const holds = await features[feature]!.holds(aftermathOf(servers, traffic.answers, calls, shown));
  return holds ? undefined : 'the invariant was violated';
}

/** Waits for a few answers first, so that the crash meets a busy service however slow the machine is. */
async function crashDuring(crowd: Promise<void>, { answers }: Traffic, processes: Processes): Promise<void> {
  const enough = answers.length + Math.floor(Math.random() * 16);
  let hasEnded = false;
  void crowd.finally(() => {
    hasEnded = true;
  });
  while (answers.length < enough && !hasEnded) await sleep(1);
  await sleep(Math.random() * 20);
  await processes.crash();
  // The last statements of a killed process may still be on their way.
  await sleep(100);
}

async function becomesIdle({ feature, servers }: Target): Promise<boolean> {
  const { backlog } = features[feature]!;
  if (backlog === undefined) return true;
  // A timer may have yet to queue its job.
  await sleep(500);
  const deadline = Date.now() + backlogWaitMs;
  while ((await numberFrom(servers, backlog)) > 0) {
    if (Date.now() > deadline) return false;
    await sleep(50);
  }
  // A worker that marks its job first has yet to make the call.
  await sleep(500);
  return true;
}

async function numberFrom(servers: Servers, sql: string): Promise<number> {
  const [row = {}] = await servers.rows(sql);
  return Number(Object.values(row)[0]);
}

function aftermathOf(servers: Servers, all: readonly Answer[], calls: Row[], shown: Row[]): Aftermath {
  const having = (write: string, wanted: Answer['result']) =>
    all.filter(({ request, result }) => request === write && result === wanted);
  const answers = (write: string) => having(write, 'success').map(({ body }) => body);
  const unanswered = (write: string) => having(write, 'lost connection').length;
  return {
    number: (sql) => numberFrom(servers, sql),
    rows: servers.rows,
    stored: async (key, field) =>
      Number(await (field ? servers.redis.hget(key, field) : servers.redis.get(key))),
    keys: async (pattern) => (await servers.redis.keys(pattern)).length,
    answers,
    unanswered,
    tookEffect: (write, times) =>
      times >= answers(write).length && times <= answers(write).length + unanswered(write),
    calls,
    shown,
  };
}
