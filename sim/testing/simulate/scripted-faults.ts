/** Faults that the body of a test injects, written as in scenario files. */

import type { HostId } from '../../../protocols/host.ts';
import { timedFault } from '../../engine/scenario/faults/timed-fault.ts';
import { withCures } from '../../engine/scenario/hints/hints.ts';
import { check } from '../../engine/scenario/notation/issues.ts';
import { formatPath } from '../../engine/scenario/problem.ts';
import type { Faults, StartedFault } from '../../engine/world/faults/faults.ts';
import type { World } from '../../engine/world/world.ts';
import type { InjectedFault, TestFault } from './types.ts';

/** The names of machines, or targets as in scenario files: `leader`, `minority`, `one` and so on. */
type Targets = string | readonly HostId[];

export class ScriptedFaults {
  readonly #world: World;
  readonly #faults: Faults;
  #count = 0;

  constructor(world: World, faults: Faults) {
    this.#world = world;
    this.#faults = faults;
  }

  inject(fault: TestFault): InjectedFault {
    const started = this.#start(fault);
    return { hosts: started.hosts, heal: () => this.#faults.end(started) };
  }

  /** Starts one fault for each machine, so that each can end separately. */
  injectEach(targets: Targets, fault: (targets: Targets) => TestFault): InjectedFault {
    if (typeof targets === 'string') return this.inject(fault(targets));
    const injected = targets.map((id) => this.inject(fault([id])));
    return {
      hosts: targets,
      heal: () => {
        for (const active of injected) active.heal();
      },
    };
  }

  /** A single word that names no machine is a target of scenario files. */
  targets(names: readonly string[]): Targets {
    return names.length === 1 && this.#world.find(names[0]!) === undefined ? names[0]! : names;
  }

  restart(hosts: readonly HostId[]): void {
    for (const machine of hosts.map((id) => this.#world.machine(id))) {
      // The end of a kill boots the machine. A second boot would start a program again that ends at once.
      let isBooting = false;
      for (const started of this.#faults.started) {
        const isKill = started.line.fault.kind === 'kill' && started.endedUs === undefined;
        if (!isKill || started.down.length !== 1 || started.down[0] !== machine) continue;
        this.#faults.end(started);
        isBooting = true;
      }
      if (!machine.up && !isBooting) this.#world.restart(machine);
    }
  }

  #start(fault: TestFault): StartedFault {
    const entry = ['faults', 0];
    const { data, issues } = check(timedFault, { at: '0s', ...fault }, entry);
    if (data === undefined) {
      const problems = withCures(issues, { faults: [fault] }, 'javascript').map(({ path, message, hint }) => {
        const where = path.length === entry.length ? '' : `${formatPath(path.slice(entry.length))}: `;
        return `${where}${message}${hint === undefined ? '' : ` (${hint})`}`;
      });
      throw new TypeError(`invalid fault: ${problems.join('; ')}`);
    }
    this.#count += 1;
    const { forUs, damage, label = `fault ${this.#count}` } = data;
    const started = this.#faults.start(data.fault, {
      label: `${label} of the test`,
      ...(forUs !== undefined && { forUs }),
      ...(damage !== undefined && { damage }),
    });
    if (started !== undefined) return started;
    const { fault: idle } = data;
    const target =
      'targets' in idle && typeof idle.targets === 'string' ? ` (its target is "${idle.targets}")` : '';
    throw new TypeError(`there is no machine that this ${idle.kind} fault could affect${target}`);
  }
}
