/** Reports what a program does with files. */

import { posix } from 'node:path';
import type { Access, AccessOrigin, PendingResult } from '../../../engine/world/programs/accesses.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import { followFile } from '../sqlite/file.ts';
import { reportAccess } from '../tasks/report.ts';
import type { DiskStep, StepObserver } from './requests.ts';

/** These change what a folder lists, if they write. */
const naming = new Set('open copyfile rename link symlink unlink rm rmdir mkdir mkdtemp mkstemp'.split(' '));

/** What one call does on the disk. */
export interface FileStep extends Pick<DiskStep['call'], 'syscall' | 'existing'> {
  readonly operation: DiskStep['operation'];
  /** Absolute. A rename, a copy and a link have two. */
  readonly paths: readonly string[];
}

function useOf({ syscall, existing }: FileStep, hasFailed: boolean): Access['fileUse'] {
  // The removal of a file that is missing fails, but has the same result.
  if (syscall === 'unlink' || syscall === 'rm') return 'removes';
  if (hasFailed) return undefined;
  if (syscall === 'rmdir') return 'removes';
  if (existing === 'discards' || syscall === 'rename') return 'replaces';
  if (existing === 'refuses') return 'creates';
  if (syscall === 'scandir' || syscall === 'opendir') return 'lists';
  return syscall === 'open' ? 'opens' : undefined;
}

export function reportFileStep(
  host: ProcessHost,
  step: FileStep,
  { origin, error }: { readonly origin: AccessOrigin; readonly error: Access['error'] },
  result: PendingResult,
): void {
  const { operation, syscall, paths } = step;
  const changed = operation === 'read' ? [] : syscall === 'rename' ? paths : paths.slice(-1);
  const folders = naming.has(syscall) ? new Set(changed.map(posix.dirname)) : [];
  const named = (file: string) => host.diskName + file;
  const access = {
    origin,
    host: host.id,
    store: 'file' as const,
    text: [syscall, ...paths].join(' '),
    reads: syscall === 'write' ? [] : paths.map(named),
    writes: [...changed, ...folders].map(named),
    hasChanged: changed.length > 0 && error === undefined,
    fileUse: useOf(step, error !== undefined),
    ...(error !== undefined && { result: error.code, error }),
  };
  reportAccess(host, access, result);
}

export class FileAccesses implements StepObserver {
  readonly #host: ProcessHost;
  readonly #loop: EventLoop;
  readonly #cwd: () => string;

  constructor(host: ProcessHost, loop: EventLoop, cwd: () => string) {
    this.#host = host;
    this.#loop = loop;
    this.#cwd = cwd;
  }

  taken({ operation, call }: DiskStep, failure: unknown, result: PendingResult, origin?: AccessOrigin): void {
    const { tasks } = this.#loop;
    if (tasks.isUnobserved || operation === 'sync' || !this.#host.isRunning) return;
    const { syscall, existing, path = call.openPath?.(), dest } = call;
    if (!path || path.startsWith('/dev/')) return;
    tasks.noteProgress(operation === 'read' || failure ? `${syscall} ${path}` : undefined);
    if (!tasks.areFollowed && this.#host.run.sqlite.all.length === 0) return;
    const paths = [path, dest ?? []].flat().map((given) => posix.resolve(this.#cwd(), given));
    if (!failure) followFile(this.#host, syscall, paths);
    if (!tasks.areFollowed) return;
    const { code = '', message = '' } = (failure ?? {}) as NodeJS.ErrnoException;
    const error = failure === undefined ? undefined : { code, message };
    const step = { operation, syscall, existing, paths };
    reportFileStep(this.#host, step, { origin: origin ?? tasks.here(), error }, result);
  }

  origin(): AccessOrigin {
    return this.#loop.tasks.here();
  }

  later(task: () => void): () => void {
    return this.#loop.request('FSReqCallback', task);
  }
}
