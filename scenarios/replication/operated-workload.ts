/** Clients of a store whose primary is replaced by an operator. */
import { answerOf } from '../../protocols/building-blocks/calls.ts';
import type { Host, HostId } from '../../protocols/host.ts';
import { duration } from '../../protocols/options.ts';
import { type PrimaryClient, primaryClients } from '../../protocols/replication/main.ts';
import type { Perform } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { kv, storeHandlers } from '../general/kv.ts';

/** The operator notices within this time that there is no primary. */
const watchMs = 500;
const operatorId = 'c1';

export const operated = defineWorkload({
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
  operations: [...kv.operations!, 'promote'],
  handlers(context) {
    const operator = new Operator(context.client, context.host);
    if (context.host.id === operatorId) void operator.watch();
    // The model of a store knows no promotions, so they stay out of the history.
    const promote: Perform = async ({ value }) => ({ ok: await operator.promote(value as HostId) });
    return { ...storeHandlers(context), promote };
  },
  async generate(ask, context) {
    if (context.id !== operatorId) return kv.generate(ask, context);
    const { servers, random, options, sleep, elapsedMs } = context;
    const untilMs = options.promoteUntil || Number.POSITIVE_INFINITY;
    for (;;) {
      await sleep(1 + random.below(2 * options.promoteEvery, 'until promotion'));
      if (elapsedMs() >= untilMs) return;
      const server = servers[random.below(servers.length, 'promoted')];
      const reply = await ask({ f: 'promote', value: server }, { isOptional: true });
      if (!reply?.ok && 2 * elapsedMs() > untilMs) return;
    }
  },
});

class Operator {
  readonly #client: PrimaryClient;
  readonly #host: Host<never>;
  /** The latest promotion. The next one waits until it has ended. */
  #promotion: Promise<unknown> = Promise.resolve();

  constructor(client: PrimaryClient, host: Host<never>) {
    this.#client = client;
    this.#host = host;
  }

  /** Resolves with whether the server has become primary. */
  promote(server: HostId): Promise<boolean> {
    const promotion = this.#promotion.then(() => answerOf(this.#client.promote(server).then(() => true)));
    this.#promotion = promotion;
    return promotion.then(Boolean);
  }

  /** Replaces a primary that is missing. A store cannot recover without this, so it is no operation that shrinking could remove. */
  async watch(): Promise<void> {
    const { clock, random } = this.#host;
    for (;;) {
      await clock.sleep(watchMs);
      const latest = this.#promotion;
      await latest;
      const candidates = await replacements(this.#client);
      if (candidates.length > 0 && latest === this.#promotion)
        await this.promote(candidates[random.below(candidates.length, 'replacement')]!);
    }
  }
}

/** If there is no primary, the servers that reply. Others may be damaged for good. */
async function replacements(client: PrimaryClient): Promise<HostId[]> {
  const replies = Object.entries((await client.status()).servers).filter(([, server]) => server);
  return replies.some(([, server]) => server?.role === 'primary') ? [] : replies.map(([id]) => id);
}
