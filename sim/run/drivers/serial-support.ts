/** How `model: self` uses a workload that knows nothing about it, such as that of a protocol. */
import type { ConfiguredWorkload, SerialSupport, WorkloadContext } from '../../scenario/catalogue/content.ts';
import { anyAction } from '../../scenario/rounds.ts';

const isRead = (f: string): boolean => f === 'get' || f === 'read';

export const serialSupportOf = (workload: ConfiguredWorkload): SerialSupport =>
  workload.serial ?? {
    consistency: 'strict',
    checks: [],
    actions: [anyAction],
    program(context, nextTurn) {
      // Each operation waits for a turn, in place of the time that its client would think.
      const session: WorkloadContext['session'] = (host) => {
        const { operate } = context.session(host);
        return {
          async operate(invocation, run) {
            const [turn, { f }] = [await nextTurn(host), invocation];
            const reply = await turn.gate({ f, isRead: isRead(f), variables: {} }, () =>
              operate(invocation, run),
            );
            turn.end();
            return reply;
          },
        };
      };
      return workload.program({ ...context, thinkUs: 0, session });
    },
    traitsOf: (_, { f }) => ({ isRead: isRead(f) }),
    finalReads(_, history) {
      const reads = new Set([...(workload.operations ?? []), ...history.map(({ f }) => f)].filter(isRead));
      const keys = new Set(history.map(({ key }) => key));
      return [...reads].flatMap((f) =>
        [...keys].map((key) => ({ client: 'c1', f, ...(key !== undefined && { key }) })),
      );
    },
  };
