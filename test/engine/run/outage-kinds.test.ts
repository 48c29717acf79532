import { expect, test } from 'vitest';
import { outageKindOf } from '../../../sim/engine/run/observing/outages.ts';
import type { StartedFault } from '../../../sim/engine/world/faults/faults.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';

const servers = ['api1', 'api2', 'redis'].map((id) => ({ id, group: id.replace(/\d/, '') }) as Machine);
const redis = { type: 'server', name: 'redis' };
const split = (...groups: string[][]) => ({ kind: 'partition', shape: 'groups', groups });

test.each<[object, string[], object | undefined]>([
  [{ kind: 'kill' }, ['redis'], { affected: redis, state: 'down' }],
  [{ kind: 'pause' }, ['api2'], { affected: { type: 'copy', name: 'api' }, state: 'unreachable' }],
  [{ kind: 'kill' }, ['api1', 'redis'], { affected: { type: 'several' }, state: 'down' }],
  [split(['redis'], ['api1', 'api2']), [], { affected: redis, state: 'unreachable' }],
  [split(['redis'], ['api1']), [], undefined],
  [{ kind: 'kill' }, [], undefined],
])('%j with %j down is the outage %j', (fault, ids, expected) => {
  const started = { line: { fault }, down: servers.filter(({ id }) => ids.includes(id)) };
  expect(outageKindOf(started as unknown as StartedFault, servers)).toEqual(expected);
});
