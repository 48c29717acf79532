/** The requests that the servers of a protocol receive in a simulation. */
import type { AnyProgram, Host, Message } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { parseScenario, simulate } from '../../sim/engine/index.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';

export interface Seen {
  /** By role: every kind that its program handles. */
  readonly handled: Map<string, Set<string>>;
  /** By role: the kinds that have a shape. */
  readonly shaped: Map<string, Set<string>>;
  /** By role and kind, up to `samplesMax` requests. */
  readonly samples: Map<string, Message[]>;
}

const samplesMax = 20;

/** Runs a protocol without faults, and watches its servers. */
export async function requestsOf(protocol: Protocol): Promise<Seen> {
  const seen: Seen = { handled: new Map(), shaped: new Map(), samples: new Map() };
  const roles = Object.fromEntries(
    Object.entries(protocol.roles).map(([name, role]) => [
      name,
      { ...role, program: (options: never) => watched(name, role.program(options), seen) },
    ]),
  );
  const protocols = new Map([...catalogue.protocols, [protocol.name, { ...protocol, roles }]]);
  const workload = [...catalogue.workloads.values()].find(({ needs }) => needs.of(protocol) !== undefined)!;
  const text = [
    ...['schema: 1', 'name: requests', `protocol: ${protocol.name}`, 'duration: 4s', 'recovery: 1s'],
    `workload: { type: ${workload.name}, clients: 4, rate: 100 }`,
    'network: { loss: 5% }',
    'faults: []',
    '',
  ].join('\n');
  const parsed = parseScenario(text, { file: 'requests.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const outcome = await simulate(parsed.scenario, '1', { ...catalogue, protocols }, await makePump());
  // A request without the declared shape is one.
  const errors = outcome.violations.filter(({ check }) => check === 'no-uncaught-error');
  if (errors.length > 0) throw new Error(JSON.stringify(errors));
  return seen;
}

const entryIn = <T>(map: Map<string, T>, key: string, empty: T): T => {
  const known = map.get(key) ?? empty;
  map.set(key, known);
  return known;
};

function watched(role: string, program: AnyProgram, seen: Seen): AnyProgram {
  return (host: Host) => program(watchedHost(role, '', host, seen));
}

function watchedHost(role: string, prefix: string, host: Host, seen: Seen): Host {
  const handled = entryIn(seen.handled, role, new Set());
  const shaped = entryIn(seen.shaped, role, new Set());
  const overrides: Partial<Host> = {
    accept(shapes) {
      for (const kind of Object.keys(shapes)) shaped.add(prefix + kind);
      host.accept(shapes);
    },
    on(kind, handler) {
      handled.add(prefix + kind);
      host.on(kind, (request, from) => {
        const samples = entryIn<Message[]>(seen.samples, `${role} ${prefix}${kind}`, []);
        if (samples.length < samplesMax) samples.push(request);
        return handler(request, from);
      });
    },
    mount: (name) => watchedHost(role, `${prefix}${name}/`, host.mount(name), seen) as never,
  };
  return new Proxy(host, {
    get(_, name: keyof Host) {
      const value = overrides[name] ?? host[name];
      return typeof value === 'function' ? value.bind(host) : value;
    },
  });
}
