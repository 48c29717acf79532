/** The section `operator`, as data. */

import { expect, test } from 'vitest';
import { variantsOfTask } from '../../../sim/engine/scenario/machines/placeholders.ts';
import { programSchema } from '../../../sim/engine/scenario/machines/program.ts';
import { operator, operatorIssues } from '../../../sim/engine/scenario/operator.ts';
import type { Fault } from '../../../sim/engine/world/spec.ts';
import { requestIn } from '../../../sim/sweep/load/operator-task.ts';

test('a task names the server that it concerns, and the member that is asked', () => {
  const machines = { n: programSchema.parse({ run: './node.js', count: 2 }) };
  const variants = variantsOfTask('ctl {leader localhost:{n+3000}} {leader} {machine} {peers}', machines);
  expect(variants.find(({ server, leader }) => server === 'n1' && leader === 'n2')!.text).toBe(
    'ctl localhost:3002 n2 n1 n2',
  );
});

test('a request may have a body, and spaces in its placeholders', () => {
  expect(requestIn('POST http://{leader localhost:{n+3000}}/join {"id": {n}}')).toEqual({
    method: 'POST',
    url: 'http://{leader localhost:{n+3000}}/join',
    body: '{"id": {n}}',
  });
  expect(requestIn('./ctl join http://n1')).toBeUndefined();
});

test('a member that can be removed must be added again', () => {
  const { error } = operator.safeParse({ remove: './ctl remove' });
  expect(error?.issues.map(({ message }) => message)).toEqual(['remove also needs add']);
});

test.each<[Fault, string | undefined]>([
  [{ kind: 'chore', name: 'snapshot', targets: 'one' }, undefined],
  [{ kind: 'chore', name: 'snapshots', targets: 'one' }, 'the operator has no chore "snapshots"'],
  [{ kind: 'members', change: 'remove', targets: 'one' }, 'the scenario does not say how to do that'],
])('with only a snapshot as its task, the problem of %j is: %s', (fault, message) => {
  expect(operatorIssues({ snapshot: './ctl' }, [{ fault }], undefined, true)[0]?.message).toBe(message);
});

test('only a cluster of programs has an operator', () => {
  expect(operatorIssues({}, [], undefined, false)).toMatchObject([{ path: ['operator'], code: 'no-effect' }]);
});
