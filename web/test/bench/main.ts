/**
 * `npm run bench:web -- races` measures `model: self` on two services, side by side with the build in the checkout `OTHER`, if given.
 * `npm run bench:web -- first-request` measures the start of a service with Postgres, side by side with plain Node and with `OTHER`.
 * `npm run bench:web -- first-finding` measures the time to a race among 300 routes, side by side with 30.
 */

import { firstFinding } from './first-finding.ts';
import { firstRequest } from './first-request.ts';
import { races } from './races.ts';

const { OTHER: other, ROUNDS: rounds } = process.env;
const words = process.argv.slice(2);
if (words.includes('first-request')) firstRequest(other, Number(rounds ?? 5));
else if (words.includes('first-finding')) firstFinding(Number(rounds ?? 3));
else await races(other, Number(rounds ?? 3));
