/** Clients of a store whose primary is replaced by an operator. */
import { answerOf } from '../../protocols/building-blocks/calls.ts';
import type { Host, HostId } from '../../protocols/host.ts';
import { duration } from '../../protocols/options.ts';
import { type PrimaryClient, primaryClients } from '../../protocols/replication/main.ts';
import type { Workload, WorkloadContext } from '../../sim/engine/index.ts';
import { kv } from '../general/kv.ts';

/** The operator notices within this time that there is no primary. */
const watchMs = 500;

export const operated: Workload<PrimaryClient> = {
  ...kv,
  name: 'operated-kv',
  about: 'like kv, but client c1 is an operator who makes random servers primary',
  needs: primaryClients,
  calls: ['get', 'put', 'cas', 'delete', 'promote', 'status'],
  options: {
    ...kv.options,
    promoteEvery: duration(1000, 'Mean time between two promotions.'),
    promoteUntil: duration(
      0,
      'After this time the operator only promotes a server if there is no primary, so that nothing hides what an ' +
        'earlier promotion left behind. In the second half of this time, a failed promotion has the same effect. Use 0 ' +
        'to disable this.',
    ),
  },
  program: (context) => (host) =>
    host.id === 'c1' ? operate(context, host) : kv.program(context)(host as never),
};

async function operate(context: WorkloadContext<PrimaryClient>, host: Host<never>): Promise<void> {
  const { servers, options } = context;
  const client = context.connect(host);
  let untilMs = Number(options.promoteUntil) || Number.POSITIVE_INFINITY;
  const { clock, random } = host;
  const nextMs = () =>
    clock.elapsed() + 1 + random.below(2 * Number(options.promoteEvery), 'until promotion');
  let dueMs = nextMs();
  for (;;) {
    await clock.sleep(Math.max(1, Math.min(watchMs, dueMs - clock.elapsed())));
    const isDue = clock.elapsed() >= dueMs;
    const candidates = isDue && context.elapsedMs() < untilMs ? servers : await replacements(client);
    if (candidates.length > 0) {
      const promotion = client.promote(candidates[random.below(candidates.length, 'promoted')]!);
      const isPromoted = await answerOf(promotion.then(() => true));
      if (!isPromoted && 2 * context.elapsedMs() > untilMs) untilMs = 0;
    }
    if (isDue) dueMs = nextMs();
  }
}

/** If there is no primary, the servers that reply. Others may be damaged for good. */
async function replacements(client: PrimaryClient): Promise<HostId[]> {
  const replies = Object.entries((await client.status()).servers).filter(([, server]) => server);
  return replies.some(([, server]) => server?.role === 'primary') ? [] : replies.map(([id]) => id);
}
