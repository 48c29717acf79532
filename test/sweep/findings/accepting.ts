/** A project in which findings are accepted. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach } from 'vitest';
import { parse } from 'yaml';
import type { BugIdentity, Cause } from '../../../sim/check/index.ts';
import type { Scenario } from '../../../sim/engine/index.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { AcceptedFindings, type NamedFinding } from '../../../sim/sweep/findings/accepted-findings.ts';
import { withPlugins } from '../../load.ts';

const catalogue = await withPlugins(createCatalogue({}));

export const booking = { routes: [{ name: 'POST /seats/{seat}' }], data: ['db/seat'] };

/** Gives each test of the calling file a new folder with a scenario and a program. */
export function acceptingProject() {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skerry-accepted-'));
    mkdirSync(join(folder, 'src'));
    for (const file of ['skerry.yaml', 'api.js']) write(file);
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const write = (file: string, text = '') => writeFileSync(join(folder, file), text);
  const remove = (file: string) => rmSync(join(folder, file));
  const path = () => join(folder, 'skerry-accepted.yaml');

  function finding(
    identity: Partial<BugIdentity>,
    {
      file = 'skerry.yaml',
      run = './api.js',
      name = 'shop',
      requests = {} as object,
      title = 'a title',
    } = {},
  ): NamedFinding {
    const scenario = {
      name,
      machines: { api: { kind: 'program', run, count: 1, args: [], env: {} } },
      workload: { settings: { requests } },
    };
    const cause: Cause = { name: title, severity: 'data', identity: { kind: 'race condition', ...identity } };
    return { file: join(folder, file), name, scenario: scenario as unknown as Scenario, catalogue, cause };
  }

  async function accepting(accepted: NamedFinding) {
    await new AcceptedFindings(path(), []).accept([accepted], 'ticket 212');
    const acceptedFindings = new AcceptedFindings(path(), parse(readFileSync(path(), 'utf8')).accepted);
    const standingOf = (found: NamedFinding) =>
      acceptedFindings.find(found, found.cause, true)
        ? 'accepted'
        : acceptedFindings.renamed(found, [found.cause])[0]
          ? 'renamed'
          : 'new';
    return { acceptedFindings, standingOf };
  }

  return { folderOf: () => folder, write, remove, path, finding, accepting };
}
