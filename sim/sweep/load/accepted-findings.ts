/** Loads the accepted findings, together with what their scenarios run today. */
import { dirname, resolve } from 'node:path';
import { programsOf } from '../../engine/index.ts';
import { AcceptedFindings, type MachinesOf } from '../findings/accepted-findings.ts';
import { builtInCatalogue } from './catalogue.ts';
import { readDraft } from './drafts.ts';

/** @throws ModuleError `skerry-accepted.yaml` cannot be read, or is invalid */
export async function loadAcceptedFindings(): Promise<AcceptedFindings> {
  const { path, entries } = await AcceptedFindings.load();
  const scenarios = new Map<string, MachinesOf>();
  // Reading a module would run it, and it may be a test.
  for (const name of new Set(
    entries.map(({ scenario }) => scenario).filter((name) => /\.(ya?ml|json)$/.test(name)),
  )) {
    const file = resolve(dirname(path), name);
    const draft = await readDraft(file).catch(() => undefined);
    const machines = draft && programsOf(draft, await builtInCatalogue()).machines;
    if (machines !== undefined) scenarios.set(name, { file, scenario: { machines } });
  }
  return new AcceptedFindings(path, entries, scenarios);
}
