/** Tests a correct service and its variant with a defect, with the default checks and the default nemesis. */

import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { firstViolation } from '../../first-violation.ts';
import { check } from '../../results.ts';

export interface Service {
  /** The program of each machine. One of them has a defect if `DEFECT` is set. */
  readonly machines: Readonly<Record<string, string>>;
  /** Default: clients read from the machine `api`. */
  readonly workload?: object;
  /** The check that finds the defect. */
  readonly by: string;
}

const seeds =
  process.env.SKERRY_LONG === '1' ? Math.ceil(200 / Number(process.env.SKERRY_LONG_SHARE ?? 1)) : 2;

/** @param folder contains the programs */
export function testService(folder: string, { machines, workload, by }: Service): void {
  const scenarioWith = (env: Readonly<Record<string, string>>) => {
    const programs = Object.entries(machines).map(([name, file]) => [
      name,
      { run: `${folder}/${file}.mjs`, env },
    ]);
    return {
      machines: Object.fromEntries(programs),
      workload: { clients: 2, rate: 4, requests: { read: 'GET http://api:8080/' }, ...workload },
      nemesis: {},
    } as unknown as ScenarioValue;
  };

  test('passes', async () => {
    expect(await check(scenarioWith({}), { seeds, bail: true, shrink: false, twice: false })).toMatchObject({
      verdict: 'passed',
      text: '',
    });
  });

  test(`with a defect fails ${by}`, async () => {
    expect(await firstViolation(scenarioWith({ DEFECT: '1' }), 100)).toMatchObject({ check: by });
  });
}
