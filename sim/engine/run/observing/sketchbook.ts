/** Records how the sketches of machines change: what pages draw of them beyond their exposed state. */
import type { HostId, Sketch } from '../../../../protocols/host.ts';
import type { SketchChange } from '../outcome.ts';
import { toJson } from './exposed.ts';

/** Timers are compared to this precision, because clocks round. */
const timerStepUs = 500;

export class Sketchbook {
  readonly changes: SketchChange[] = [];
  /** Each machine's last sketch: every part as JSON. */
  readonly #last = new Map<HostId, Map<string, string>>();

  /** @param state undefined if the machine is down; its last sketch then stays */
  observe(host: HostId, state: object | undefined, atUs: number): void {
    const draw = (state as { readonly sketch?: unknown } | undefined)?.sketch;
    if (typeof draw !== 'function') return;
    const { timer, ...parts }: Sketch = draw.call(state) ?? {};
    const dueUs = timer && Math.round((atUs + timer.leftMs * 1000) / timerStepUs) * timerStepUs;
    const now = { ...parts, timer: timer ? { dueUs, ofUs: Math.round(timer.ofMs * 1000) } : null };
    const last = this.#last.get(host) ?? new Map<string, string>();
    this.#last.set(host, last);
    const changed: Record<string, unknown> = {};
    for (const [name, part] of Object.entries(now)) {
      const json = toJson(part as unknown);
      if (json === undefined || last.get(name) === json) continue;
      last.set(name, json);
      changed[name] = JSON.parse(json);
    }
    if (Object.keys(changed).length > 0) this.changes.push({ atUs, host, ...changed });
  }
}
