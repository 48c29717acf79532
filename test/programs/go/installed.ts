/** What the tests of Go programs have in common. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { requiredMinor } from '../../../sim/programs/go/build/toolchain.ts';

const minor = /go1\.(\d+)/.exec(spawnSync('go', ['version'], { encoding: 'utf8' }).stdout ?? '')?.[1];

export const hasGo = Number(minor) >= requiredMinor;
export const withoutGo = `needs Go 1.${requiredMinor} or later`;

export const goFixture = (name: string): string =>
  fileURLToPath(new URL(`./fixtures/${name}`, import.meta.url));

/** A scenario in which machines only run a command. */
export const running = (run: string, more = '', count = 1): string =>
  `machines: { a: { run: ${JSON.stringify(run)}, count: ${count} } }\nduration: 1s\natLeast: { operations: 0 }\n${more || 'faults: []'}\n`;
