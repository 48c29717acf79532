/** The key `replicas`, by which a scenario says which of its entries are replicas of each other. */
import * as z from 'zod';
import { listed } from '../../../check/names/nearest.ts';
import { entryNamedBy } from '../hosts.ts';
import type { Machines } from '../machines/spec.ts';
import { text } from '../notation/values.ts';
import type { Issue } from '../problem.ts';
import type { ReplicaSets } from './sets.ts';

export const replicas = z
  .array(z.array(text(100)))
  .describe('Corrects which entries of `machines` are replicas of each other: `[[a, b], [p, q]]`.');

/** Reports the names that are not those of programs or databases, and those that are listed twice. */
export function replicaIssues(sets: ReplicaSets, machines: Machines): Issue[] {
  const entries = Object.keys(machines).filter((entry) =>
    ['program', 'service'].includes(machines[entry]!.kind),
  );
  const seen = new Set<string>();
  return sets.flatMap((set, at) =>
    set.flatMap((name, index): Issue[] => {
      const path = ['replicas', at, index];
      if (seen.has(name)) {
        const message = `"${name}" is listed twice`;
        return [{ path, code: 'duplicate', name, message, hint: 'list all of its replicas in one set' }];
      }
      seen.add(name);
      if (entries.includes(name)) return [];
      const counted = entryNamedBy(name, entries);
      const hint = entries.includes(counted)
        ? `write ${counted}; the machines of one entry are always replicas`
        : entries.length === 0
          ? 'remove this; a protocol has its own roles'
          : `choose from ${listed(entries)}`;
      const message = `machines has no program or database "${name}"`;
      return [{ path, code: 'unknown-host', name, message, hint }];
    }),
  );
}
