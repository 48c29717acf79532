import { describe, expect, test } from 'vitest';
import { idle, ms, worldOf } from '../fixture.ts';
import { type Flow, flow, startUs } from '../flow.ts';

const constant = (valueUs: number) => ({ dist: 'constant', valueUs }) as const;
const both = (left: string, right: string): Flow[] => [
  { from: left, to: right, count: 1 },
  { from: right, to: left, count: 1 },
];
const flows = [...both('n1', 'n2'), ...both('n1', 'n3'), ...both('n2', 'n3')];

async function delays(network: Parameters<typeof flow>[0]) {
  const { arrivals } = await flow({ latency: constant(1 * ms), ...network }, flows);
  const delayOf = ({ from, to }: Flow) => (arrivals.get(`${from}>${to} tick 0`)?.[0] ?? Number.NaN) - startUs;
  return flows.map((sent) => delayOf(sent) / ms);
}

describe('regions', () => {
  const regions = { eu: ['n1', 'n2'], us: ['n3'] };

  test('an exception between two regions applies in both directions, and not within them', async () => {
    const between = [{ regions: ['eu', 'us'], latency: constant(80 * ms) }] as const;
    expect(await delays({ regions, between })).toEqual([1, 1, 80, 80, 80, 80]);
  });

  test('an exception between a region and itself applies within it', async () => {
    const between = [{ regions: ['eu', 'eu'], latency: constant(3 * ms) }] as const;
    expect(await delays({ regions: { eu: ['n1', 'n2'] }, between })).toEqual([3, 3, 1, 1, 1, 1]);
  });

  test('an exception for a link takes precedence, and inherits the rest from the regions', async () => {
    const between = [{ regions: ['eu', 'us'], latency: constant(80 * ms), loss: [1, 1] }] as const;
    const links = [{ from: 'n1', to: 'n3', loss: [0, 1] }] as const;
    expect(await delays({ regions, between, links })).toEqual([1, 1, 80, Number.NaN, Number.NaN, Number.NaN]);
  });

  test('unknown hosts and regions and hosts in two regions are rejected', () => {
    const build = (network: object) => () => worldOf({ servers: { n1: idle, n2: idle }, network });
    expect(build({ regions: { eu: ['n9'] } })).toThrow(/n9/);
    expect(build({ regions: { eu: ['n1'], us: ['n1'] } })).toThrow(/n1/);
    expect(build({ regions: { eu: ['n1'] }, between: [{ regions: ['eu', 'us'] }] })).toThrow(/eu.*us/);
  });
});
