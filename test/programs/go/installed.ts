/** What the tests of Go programs have in common. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { requiredMinor } from '../../../sim/programs/go/build/toolchain.ts';

const minor = /go1\.(\d+)/.exec(spawnSync('go', ['version'], { encoding: 'utf8' }).stdout ?? '')?.[1];

export const hasGo = Number(minor) >= requiredMinor;
export const withoutGo = `needs Go 1.${requiredMinor} or later`;

/**
 * The start of a command that runs a native build. On a fresh machine, compiling the standard library takes far longer than any test, so it
 * is not optimised, and all tests share it.
 */
export const goRun = "CGO_ENABLED=0 go run -gcflags='all=-N -l -dwarf=false'";

export const goFixture = (name: string): string =>
  fileURLToPath(new URL(`./fixtures/${name}`, import.meta.url));

/** A scenario in which machines only run a command. */
export const running = (run: string, more = '', count = 1): string =>
  `machines: { a: { run: ${JSON.stringify(run)}, count: ${count} } }\nduration: 1s\natLeast: { operations: 0 }\n${more || 'faults: []'}\n`;
