/** Clients that start critical sections on a machine. */
import type { Host } from '../../protocols/host.ts';
import { type SectionClient, sectionClients } from '../../protocols/locks/index.ts';
import type { Question, Reply, Workload, WorkloadContext } from '../../sim/index.ts';

export const sections: Workload<SectionClient> = {
  name: 'sections',
  about: 'critical sections that need one or several keys',
  needs: sectionClients,
  options: {
    takes: {
      type: 'duration',
      default: 10,
      min: 1,
      about: 'Mean duration of a section for each of its keys.',
    },
    together: { type: 'integer', default: 2, min: 1, about: 'The most keys of one section.' },
  },
  operations: ['enter'],
  checks: ['sections-exclusive', 'progress'],
  program: (context) => (host: Host<never>) => run(context, host),
  performer,
};

function performer(context: WorkloadContext<SectionClient>, host: Host<never>) {
  const tasks = context.connect(host);
  const session = context.session(host);
  return ({ f, value }: Question): Promise<Reply | undefined> => {
    if (f !== 'enter') throw new TypeError(`a client of critical sections can enter them, not "${f}"`);
    const [keys, ms] = value as [readonly string[], number];
    return session.operate({ f, value }, async () => ({ value: await tasks.enter(keys, ms) }));
  };
}

async function run(context: WorkloadContext<SectionClient>, host: Host<never>): Promise<void> {
  const { keys, options, thinkUs } = context;
  const { random } = host;
  const perform = performer(context, host);
  for (;;) {
    await host.clock.sleep(random.below(2 * thinkUs + 1, 'think') / 1000);
    const wanted = new Set<string>();
    const count = 1 + random.below(Math.min(keys.length, Number(options.together)), 'keys of a section');
    while (wanted.size < count) wanted.add(keys[random.below(keys.length, 'key')] as string);
    const ms = 1 + random.below(2 * Number(options.takes), 'time of a section');
    await perform({ f: 'enter', value: [[...wanted], ms] });
  }
}
