/** The check `convergence` in a scenario, which knows which server has answered each read. */
import { expect, test } from 'vitest';
import { consistencyChecks } from '../../scenarios/general/consistency.ts';
import { timeline } from '../check/timeline.ts';

/** @param servers those that the three reads went to. The last read gets no result. */
function verdictOf(servers: readonly string[]) {
  const history = timeline('c1: [put x 1] [get x -> 1] [get x -> 1] [get x !]').map((operation, at) => ({
    ...operation,
    answer: { kind: operation.type === 'ok' ? 'success' : 'error', by: servers[at - 1] },
  }));
  const check = consistencyChecks.find(({ name }) => name === 'convergence')!;
  return check.kind === 'history' && check.judge({ history } as never, { settle: 0 }).verdict;
}

test('a copy that never answers a read has not been shown to converge', () => {
  expect(verdictOf(['n1', 'n2', 'n3'])).toBe('inconclusive');
  expect(verdictOf(['n1', 'n2', 'n2'])).toBe('passed');
});
