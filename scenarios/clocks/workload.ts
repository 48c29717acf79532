/** Clients that cause events at machines with logical clocks. */
import { type ClockClient, clockClients, timestampText } from '../../protocols/clocks/index.ts';
import type { Host } from '../../protocols/host.ts';
import type { Question, Workload, WorkloadContext } from '../../sim/index.ts';

export const stamps: Workload<ClockClient> = {
  name: 'stamps',
  about: 'events at machines with logical clocks',
  needs: clockClients,
  options: {},
  operations: ['stamp'],
  checks: ['clock-condition', 'progress'],
  program: (context) => async (host: Host<never>) => {
    const perform = performer(context, host);
    for (;;) {
      await host.clock.sleep(host.random.below(2 * context.thinkUs + 1, 'think') / 1000);
      await perform({ f: 'stamp' });
    }
  },
  performer,
};

function performer(context: WorkloadContext<ClockClient>, host: Host<never>) {
  const clock = context.connect(host);
  const session = context.session(host);
  return (question: Question) => {
    if (question.f !== 'stamp') throw new TypeError(`a client of clocks can stamp, not "${question.f}"`);
    return session.operate(question, async () => ({ value: timestampText(await clock.stamp()) }));
  };
}
