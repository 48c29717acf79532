/** Keeps the knowledge of an unfinished `skerry init`, so that the next one can go on from there. */

import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { version } from '../../../sim/platform/installation.ts';
import { unwritable } from '../../../sim/platform/usage-error.ts';
import { textIn } from '../../../sim/programs/commands/files.ts';
import { maskedExcept } from '../../../sim/programs/secrets/secrets.ts';
import { writeWithFolder } from '../../../sim/sandbox/modules/whole-file.ts';
import { sourceText } from '../source-text.ts';
import type { Obstacle, ServiceKnowledge } from './knowledge.ts';
import type { ScenarioFiles } from './scenario/files.ts';

type Scenario = Pick<ScenarioFiles, 'file' | 'written'>;

const pathOf = ({ file }: Scenario): string => `.skerry/${file}.unfinished`;

/** Whether a file may decide what the service does: its code, seeds, schema, variables and dependencies. */
const isInput = (file: string): boolean =>
  /\.([cm]?[jt]sx?|prisma|graphql|gql|sql)$|(^|\/)(\.env[\w.]*|package\.json)$/.test(file);

/** Knowledge only holds for the code and the scenario with which it was gained. */
const fingerprintOf = ({ written }: Scenario, data: string): string =>
  createHash('sha256')
    .update(JSON.stringify([version(), process.version, written, sourceText('.', isInput), data]))
    .digest('hex');

const withoutDetails = (obstacles: ReadonlyMap<string, Obstacle>): Map<string, Obstacle> =>
  new Map([...obstacles].map(([title, { kind }]) => [title, { kind }]));

/**
 * Saves what has been learnt so far, without the service's messages, which may be private. If the rest contains a secret from an env file,
 * nothing is saved.
 */
export async function saveUnfinished(scenario: Scenario, knowledge: ServiceKnowledge): Promise<void> {
  const { signIn, obstacles, bugs, rehearsal } = knowledge;
  if (signIn === undefined || signIn.isUnrepeatable) return dropUnfinished(scenario);
  const bytes = serialize({
    ...knowledge,
    signIn: { ...signIn, refusals: [] },
    obstacles: withoutDetails(obstacles),
    rehearsal: rehearsal && { ...rehearsal, failures: withoutDetails(rehearsal.failures) },
    bugs: new Map([...bugs].map(([title, bug]) => [title, { ...bug, detail: undefined }])),
  } satisfies ServiceKnowledge);
  const sent = JSON.stringify([
    [...knowledge.requests.values(), ...knowledge.setbacks.values(), ...signIn.setup, ...signIn.login].map(
      ({ step, fields }) => [step, fields],
    ),
    [...knowledge.pools],
    rehearsal && [
      [...rehearsal.requests.values()].map(({ step, fields }) => [step, fields]),
      [...rehearsal.working],
      [...rehearsal.tried],
    ],
    [...bugs.values()].map(({ what, line }) => [what, line]),
  ]);
  if (maskedExcept(sent, JSON.stringify(scenario.written)) !== sent) return dropUnfinished(scenario);
  const [path, data] = [pathOf(scenario), bytes.toString('base64')];
  await writeWithFolder(path, `${fingerprintOf(scenario, data)}\n${data}`).catch(unwritable(path));
}

/** Undefined if there is none, or if the code or the scenario has changed since. */
export function loadUnfinished(scenario: Scenario): ServiceKnowledge | undefined {
  const [fingerprint, data] = textIn(pathOf(scenario)).split('\n');
  return data && fingerprint === fingerprintOf(scenario, data)
    ? deserialize(Buffer.from(data, 'base64'))
    : undefined;
}

export const dropUnfinished = (scenario: Scenario): void => rmSync(pathOf(scenario), { force: true });
