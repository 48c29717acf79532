/** `npm run bench:web -- first-request`: the processor time in which `skerry run` gets the first response from a small service with Postgres. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { processorSeconds, sideBySide } from '../../../test/bench/processor-time.ts';
import { installedSubject } from './races.ts';

/** A capture that matches nothing ends the command at the first response. */
const scenario = `extends: ./race.yaml
workload:
  setup: [{ request: POST /bookings, json: { seat: a }, capture: { id: $.missing } }]
`;
const plainStart =
  "process.env.PORT = 0; import('./server.js').then(() => { console.log('started'); process.exit(); })";

/** @param other a checkout with another build, which is measured side by side with this one */
export function firstRequest(other: string | undefined, rounds: number): void {
  const folder = installedSubject('booking');
  writeFileSync(join(folder, 'first.yaml'), scenario);
  const runIn = (checkout: string) => () =>
    processorSeconds([resolve(checkout, 'dist/skerry.js'), 'run', 'first.yaml'], folder, /201 Created/);
  const rivals = {
    'the start of the service on plain Node': () => processorSeconds(['-e', plainStart], folder, /^started/),
    ...(other && { [other]: runIn(other) }),
  };
  const measurements = [runIn('.'), ...Object.values(rivals)];
  // Fills the caches of compiled code and of the database.
  sideBySide(measurements, 1);
  const [own = 0, ...others] = sideBySide(measurements, rounds);
  console.log(`seconds to the first request: ${own.toFixed(2)}`);
  for (const [at, name] of Object.keys(rivals).entries())
    console.log(`  against ${others[at]!.toFixed(2)} for ${name}: ${(own / others[at]!).toFixed(2)}×`);
}
