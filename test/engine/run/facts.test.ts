/** What the checks of a run get of the facts that its machines report. */
import { expect, test } from 'vitest';
import { lockContract } from '../../../protocols/contracts/index.ts';
import { lockChecks } from '../../../scenarios/contracts/lock.ts';
import { runOf } from './fixture.ts';

const checks = lockChecks.filter(({ name }) => name === 'fencing');

test('an instance of a class is judged as it was when it was reported', async () => {
  class Write {
    readonly type = 'accepted';
    key = 'a';
    owner = 'y';
    token = 2;
  }
  const { violations } = await runOf({
    checks,
    server(host) {
      const write = new Write();
      host.report(lockContract, write);
      host.report(lockContract, Object.assign(write, { owner: 'x', token: 1 }));
    },
  });
  expect(violations).toMatchObject([{ check: 'fencing' }]);
});

test('a field that only a getter of its class provides is refused, since the copy lacks it', async () => {
  class Write {
    readonly type = 'accepted';
    key = 'a';
    owner = 'x';
    get token() {
      return 1;
    }
  }
  const { violations } = await runOf({ checks, server: (host) => host.report(lockContract, new Write()) });
  expect(violations[0]?.message).toContain('token');
});
