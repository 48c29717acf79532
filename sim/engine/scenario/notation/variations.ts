/** The section `vary`: checks every value by reading the whole scenario with it. */

import { changesTo, fieldsOf } from '../changes.ts';
import { type Issue, type Path, parsePath } from '../problem.ts';
import { type Scenario, type VariedSetting, variedSections } from '../scenario.ts';
import { unknownName } from './issues.ts';
import type { SourceData } from './source.ts';

/**
 * @param scenario with the values of the file
 * @param read reads the file with another value
 */
export function parseVariations(
  written: Readonly<Record<string, readonly unknown[]>>,
  scenario: Scenario,
  read: (path: Path, value: SourceData) => { scenario: Scenario | undefined; issues: readonly Issue[] },
): { readonly vary: readonly VariedSetting[]; readonly issues: readonly Issue[] } {
  const issues: Issue[] = [];
  const variedBy = new Map<string, string>();
  const vary = Object.entries(written).map(([key, values]): VariedSetting => {
    if (key === 'nemesis.swarm') {
      const [message, hint] = [
        'swarm cannot be varied, because it is itself a way of varying settings',
        'write swarm: true in the nemesis',
      ];
      issues.push({ path: ['vary', key], at: 'key', code: 'conflict', message, hint });
      return { path: key };
    }
    const path = parsePath(key);
    const section = variedSections.find((name) => name === path?.[0]);
    if (path === undefined || section === undefined) {
      const name = String(path?.[0] ?? key);
      issues.push({
        ...unknownName('section that can vary', name, variedSections, ['vary', key]),
        at: 'key',
      });
      return { path: key };
    }
    const alternatives = values.flatMap((value, index) => {
      const other = read(path, value as SourceData);
      const place = ['vary', key, index];
      issues.push(...other.issues.map((issue) => ({ ...issue, path: place })));
      if (other.scenario === undefined) return [];
      const changes = changesTo(other.scenario, scenario);
      const fields = fieldsOf(changes);
      if (fields.length === 0) {
        const message = 'the scenario already has this value';
        issues.push({ path: place, code: 'no-effect', message, hint: 'remove it' });
      }
      if (checksOf(other.scenario) !== checksOf(scenario)) {
        const message = 'the protocol promises something else with this value';
        const hint = 'list the checks that must hold for all values, or give it a scenario of its own';
        issues.push({ path: place, code: 'conflict', message, hint });
      }
      for (const field of fields) {
        const before = variedBy.get(field) ?? key;
        variedBy.set(field, before);
        if (before === key) continue;
        const message = `${before} varies ${field}, too`;
        issues.push({ path: place, code: 'conflict', message, hint: 'vary only one of them' });
      }
      return [{ value, changes }];
    });
    return { path: key, alternatives, isRequested: true };
  });
  return { vary, issues };
}

const checksOf = ({ checks }: Scenario): string => String(checks.map(({ name }) => name));
