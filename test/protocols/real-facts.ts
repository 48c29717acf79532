/** A real host ignores facts. This collects them, so that the checks of contracts can judge a run on real sockets. */

import type { Fact, FactTable, Reportable } from '../../protocols/building-blocks/fact.ts';
import type { Host } from '../../protocols/host.ts';
import { deepCopyOf } from '../../sim/engine/world/machines/copy.ts';
import type { ReportedFact } from '../../sim/engine/world/machines/reports.ts';

export class RealReports {
  #reports: { contract: FactTable; fact: Reportable; mount: string }[] = [];

  /** The same host, but what it and its mounts report is collected. */
  listeningTo(host: Host<never>, mount = ''): Host<never> {
    const report = (contract: FactTable, fact: Reportable) =>
      void this.#reports.push({ contract, fact: deepCopyOf(fact) as Reportable, mount });
    const inner = (name: string) => this.listeningTo(host.mount<never>(name), `${mount}${name}/`);
    return { ...host, report, mount: inner } as Host<never>;
  }

  /** The facts since the last call, and the current values of those that were reported as functions. */
  take(): ReportedFact[] {
    const reports = this.#reports;
    this.#reports = reports.filter(({ fact }) => typeof fact === 'function');
    return reports.flatMap(({ contract, fact: reported, mount }) => {
      const fact: Fact | undefined = typeof reported === 'function' ? reported() : reported;
      return fact === undefined ? [] : [{ kind: contract.facts[fact.type]!, fact, mount }];
    });
  }
}
