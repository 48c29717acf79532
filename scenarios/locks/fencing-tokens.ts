/** Fencing as clients see it, so that it can be checked for any lock (Kleppmann, *How to do distributed locking*, 2016). */
import {
  failed,
  type History,
  type Operation,
  passed,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';

const name = 'fencing-tokens';

/** A successful `acquire` with the token that it got, or a successful `write` with the token that it sent. */
interface Fenced {
  readonly operation: Operation;
  readonly token: number;
}

export const fencingTokens: Check = {
  name,
  about:
    'Each holder of a lock gets a higher token than those before it, and the resource refuses a write after one with a higher token.',
  kind: 'history',
  timing: throughout,
  fits: ({ name: workload }) => workload === 'lock',
  hasSubject: ({ history }) => history.some(({ f, output }) => f === 'acquire' && typeof output === 'number'),
  judge: ({ history }) => judgeTokens(history),
};

/** Only compares operations of which one has ended before the other began. */
export function judgeTokens(history: History): Verdict {
  for (const [key, operations] of Map.groupBy(history, (operation) => operation.key)) {
    const { grants, writes } = withTokens(operations);
    const [granted, regranted] = outOfOrder(grants, (earlier, later) => later <= earlier) ?? [];
    if (granted && regranted) {
      const message = `${regranted.operation.client} got token ${regranted.token} for "${key}" after ${granted.operation.client} had got token ${granted.token}`;
      return failed({ check: name, message, ...shownByOperations([granted.operation, regranted.operation]) });
    }
    const [newer, stale] = outOfOrder(writes, (earlier, later) => later < earlier) ?? [];
    if (newer && stale) {
      const message = `the resource accepted a write of ${stale.operation.client} with token ${stale.token} for "${key}" after one of ${newer.operation.client} with token ${newer.token}`;
      const causes = grants.filter(({ token }) => token === stale.token || token === newer.token);
      const shown = [...causes, newer, stale].map(({ operation }) => operation);
      return failed({ check: name, message, ...shownByOperations(shown) });
    }
  }
  return passed;
}

/** A client writes with the token that it has got last. */
function withTokens(operations: History): Record<'grants' | 'writes', Fenced[]> {
  const [grants, writes]: [Fenced[], Fenced[]] = [[], []];
  const tokens = new Map<Operation['client'], unknown>();
  for (const operation of operations) {
    const { f, type, client, output } = operation;
    if (type !== 'ok') continue;
    if (f === 'acquire') tokens.set(client, output);
    const token = tokens.get(client);
    if (typeof token !== 'number') continue;
    if (f === 'acquire') grants.push({ operation, token });
    else if (f === 'write') writes.push({ operation, token });
  }
  return { grants, writes };
}

function outOfOrder(
  fenced: readonly Fenced[],
  isWrong: (earlier: number, later: number) => boolean,
): [earlier: Fenced, later: Fenced] | undefined {
  for (const later of fenced) {
    const earlier = fenced.findLast(
      ({ operation, token }) => operation.return! < later.operation.call && isWrong(token, later.token),
    );
    if (earlier !== undefined) return [earlier, later];
  }
  return undefined;
}
