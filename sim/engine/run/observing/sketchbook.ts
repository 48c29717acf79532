/**
 * Records how the *sketch* of each machine changes. A sketch describes how an HTML report draws the machine, in addition to its exposed
 * state.
 */
import type { HostId, Sketch } from '../../../../protocols/host.ts';
import type { SketchChange } from '../outcome.ts';
import { snapshotOf } from './snapshot.ts';

/** Timers are compared to this precision, because clocks round. */
const timerStepUs = 500;

export class Sketchbook {
  readonly changes: SketchChange[] = [];
  /** Each machine's last sketch: a snapshot of every part. */
  readonly #last = new Map<HostId, Map<string, unknown>>();

  /** @param state undefined if the machine is down; its last sketch then stays */
  observe(host: HostId, state: object | undefined, atUs: number): void {
    const draw = (state as { readonly sketch?: unknown } | undefined)?.sketch;
    if (typeof draw !== 'function') return;
    const { timer, ...parts }: Sketch = draw.call(state) ?? {};
    const dueUs = timer && Math.round((atUs + timer.leftMs * 1000) / timerStepUs) * timerStepUs;
    const now = { ...parts, timer: timer ? { dueUs, ofUs: Math.round(timer.ofMs * 1000) } : null };
    const last = this.#last.get(host) ?? new Map<string, unknown>();
    this.#last.set(host, last);
    const changed: Record<string, unknown> = {};
    for (const [name, part] of Object.entries(now)) {
      const snapshot = snapshotOf(part, last.get(name));
      if (snapshot === undefined || snapshot === last.get(name)) continue;
      last.set(name, snapshot);
      changed[name] = snapshot;
    }
    if (Object.keys(changed).length > 0) this.changes.push({ atUs, host, ...changed });
  }
}
