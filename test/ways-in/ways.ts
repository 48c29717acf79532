/** Runs a system of `fixtures/systems.ts` through each way into skerry, with its default faults and seeds. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import type { Sim } from '../../sim/testing/simulate/types.ts';
import { main } from '../cli/skerry.ts';
import { projectOf } from '../programs/process/projects.ts';
import { Lab } from '../testing/simulate/lab.ts';
import { count } from './fixtures/counter.ts';
import { type Bug, machinesOf, type Role, roles, type Service, type SystemName } from './fixtures/systems.ts';

export interface Judged {
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  readonly text: string;
}

type Way = (system: SystemName, bug: Bug) => Promise<Judged>;

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.ts`, import.meta.url));
const entriesOf = (system: SystemName) => Object.entries(machinesOf[system]) as [Role, number][];

async function byCommand(scenario: ScenarioValue): Promise<Judged> {
  const cwd = projectOf({ 'skerry.yaml': JSON.stringify(scenario) });
  const words = [main, 'run', '--bail', '--no-shrink', '--jobs', '1'];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  return {
    verdict: status === 0 ? 'passed' : status === 1 ? 'failed' : 'inconclusive',
    text: stdout + stderr,
  };
}

async function byTest(...test: Parameters<Lab['simulate']>): Promise<Judged> {
  const lab = new Lab();
  const error = await lab.simulate(...test).catch((thrown) => thrown);
  if (error === undefined) return { verdict: 'passed', text: lab.annotations.join('\n') };
  return { verdict: error.seed === undefined ? 'inconclusive' : 'failed', text: error.message };
}

const programsOf = (system: SystemName, BUG: Bug, frontDisk: 'own' | 'shared') =>
  Object.fromEntries(
    entriesOf(system).map(([ROLE, count]) => [
      ROLE,
      { run: fixture('program'), env: { ROLE, BUG }, ...(ROLE === 'front' && { count, disk: frontDisk }) },
    ]),
  );

const targetOf = (system: SystemName) => `http://${entriesOf(system).at(-1)![0]}`;

/** Starts a system as objects, and returns the handles that clients use. */
async function objectsOf<Api extends object>(
  sim: Sim,
  system: SystemName,
  bug: Bug,
  adapt: (service: Service) => Api,
) {
  let handles: unknown;
  for (const [role, size] of entriesOf(system))
    handles = await sim.machines(role, size, async (machine) => {
      const call = (to: string, type: string, request: object) =>
        machine.request(`${to}1`, { type, request });
      const handlers = await roles[role]({ disk: machine.disk, call }, bug);
      machine.onMessage(({ type, request }: { type: string; request: object }) =>
        Reflect.get(handlers, type)(request),
      );
      return 'put' in handlers ? adapt(handlers) : {};
    });
  return handles as Api[];
}

export const ways = {
  'a protocol': (system, bug) =>
    byCommand({ protocol: `${fixture('protocol')}#${system}`, options: { bug } }),

  'a cluster of programs'(system, bug) {
    const request = (kind: string, json: object) => ({
      request: `POST /${kind}`,
      json,
      refused: { status: 503 },
    });
    const requests = {
      get: { ...request('get', { key: '{key}' }), request: 'POST /get -> result' },
      put: request('put', { key: '{key}', value: '{value}' }),
      cas: request('cas', { key: '{key}', from: '{from}', to: '{to}' }),
    };
    const workload = { model: 'kv', target: targetOf(system), requests };
    return byCommand({ machines: programsOf(system, bug, 'own'), workload, nemesis: {} });
  },

  'an application': (system, bug) =>
    byCommand({
      machines: programsOf(system, bug, 'shared'),
      replicas: [],
      workload: { target: targetOf(system), run: fixture('visitor') },
      nemesis: {},
    }),

  'a body': (system, bug) =>
    byTest({}, async (sim) => {
      const services = await objectsOf(sim, system, bug, (service) => service);
      const counted: number[] = [];
      const user = async (at: number) => {
        for (let round = 0; round < 30; round += 1) {
          await count(services[at % services.length]!, counted);
          await sim.sleep('3s');
        }
      };
      await Promise.all([user(0), user(1)]);
      await sim.eventually(async () => expect(await count(services[0]!, counted)).toBe(true), {
        within: '2m',
      });
    }),

  'a workload': (system, bug) =>
    byTest({ workload: 'kv' }, (sim) =>
      objectsOf(sim, system, bug, (service) => ({
        get: (key: string) => service.get({ key }),
        put: (key: string, value: number) => service.put({ key, value }),
        cas: (key: string, from: number, to: number) => service.cas({ key, from, to }),
      })),
    ),
} satisfies Record<string, Way>;
