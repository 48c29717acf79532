/** Builds a Go program that does not build for WebAssembly as an executable. */
import { spawnSync } from 'node:child_process';
import { channel } from 'node:diagnostics_channel';
import { join } from 'node:path';
import { type BuildProgress, buildChannel } from '../../../platform/build-progress.ts';
import { cacheFolder, digest } from '../../../platform/user-cache.ts';
import { binaryNameOf, type GoTarget, shownNameOf } from '../../commands/go.ts';
import type { MayBuildNatively } from './failures.ts';
import { findGo } from './toolchain.ts';

/**
 * Returns the real binary, and its path on the simulated Linux. Go leaves a binary alone that is up to date, so workers can share it.
 * @throws MayBuildNatively the given `failure`, if this is no Linux on x86-64, or if the program does not build here either
 */
export function buildNatively(
  target: GoTarget,
  failure: MayBuildNatively,
): { path: string; realPath: string } {
  if (process.platform !== 'linux' || process.arch !== 'x64') throw failure;
  const realPath = join(cacheFolder(), `go-${digest(JSON.stringify({ ...target, name: '' }))}.bin`);
  const tags = target.tags.length > 0 ? [`-tags=${target.tags.join()}`] : [];
  const { status } = spawnSync(
    findGo(),
    ['build', '-trimpath', '-buildvcs=false', ...tags, ...target.flags, '-o', realPath, ...target.packages],
    { cwd: target.folder, env: { ...process.env, GOOS: 'linux', GOARCH: 'amd64' }, stdio: 'ignore' },
  );
  if (status !== 0) throw failure;
  const name = shownNameOf(target);
  const note = `${name} runs as a Linux executable, because ${failure.message.split(/:?\n/)[0]}`;
  channel(buildChannel).publish({ name, compiled: 0, isOver: true, note } satisfies BuildProgress);
  return { path: `/usr/local/bin/${binaryNameOf(target).replace(/[^\w.-]/g, '-')}`, realPath };
}
