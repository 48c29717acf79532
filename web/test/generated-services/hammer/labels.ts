/** Checks the labels of services without skerry: a correct one must survive every round, and a defective one should not. */
import { rmSync } from 'node:fs';
import { features } from '../catalogue/features.ts';
import { writeService } from '../scenario.ts';
import { labelOf, nameOf, type Spec } from '../spec.ts';
import { type Attack, playRound, type Target } from './round.ts';
import { type Servers, startServers } from './servers.ts';

interface Check {
  /** `not shown` means that the hammer has missed the window of a defect, or that there is no defect. */
  readonly result: 'confirmed' | 'not shown' | 'wrong label';
  readonly evidence: string;
}

/** A large crowd exhausts pools, a small one lets the last request of a race be the last of all, and a slow one meets workers. */
const crowds: readonly Attack[] = [
  { clients: 8, requestsEach: 3, pauseMs: 0 },
  { clients: 24, requestsEach: 1, pauseMs: 0 },
  { clients: 4, requestsEach: 2, pauseMs: 10 },
  { clients: 6, requestsEach: 6, pauseMs: 30 },
];

const oneAtATime: Attack = { clients: 1, requestsEach: 16, pauseMs: 2 };
/** Each write repairs a stale cache, so only the last race of a crowd counts. Many tiny crowds give more chances. */
const forCaches: Attack = { clients: 3, requestsEach: 1, pauseMs: 2, waves: 40 };
const crash: Attack = { clients: 4, requestsEach: 12, pauseMs: 0, avoidsDuplicates: true, kills: true };

/** The hammer stops at the first damage, so it can afford more rounds for a defect. */
const roundsForDefect = 48;

/** Returns whether no label has turned out wrong. */
export async function checkLabels(
  specs: readonly Spec[],
  workspace: string,
  print: (line: string) => void,
): Promise<boolean> {
  const counts = { confirmed: 0, 'not shown': 0, 'wrong label': 0 };
  const servers = await startServers();
  try {
    for (const spec of specs) {
      const folder = writeService(spec, workspace);
      const { result, evidence } = await checkService(spec, folder, servers);
      counts[result] += 1;
      print(`${result.padEnd(11)}  ${nameOf(spec)}  ${evidence}`);
      if (result === 'confirmed') rmSync(folder, { recursive: true });
    }
  } finally {
    await servers.stop();
  }
  print(
    `\n${Object.entries(counts)
      .map(([result, count]) => `${result}: ${count}`)
      .join(', ')}`,
  );
  return counts['wrong label'] === 0;
}

async function checkService(spec: Spec, folder: string, servers: Servers): Promise<Check> {
  const { defect } = labelOf(spec);
  for (const { feature } of spec.parts) {
    const rounds = [
      ...(isRaceFree(feature) ? [oneAtATime] : []),
      ...(feature === defect?.feature ? [] : attacksOn(feature, spec)),
    ];
    const damage = await firstDamage({ spec, feature, folder, servers }, rounds);
    if (damage !== undefined) return { result: 'wrong label', evidence: damage };
  }
  if (defect === undefined) return { result: 'confirmed', evidence: 'no round did damage' };
  const attacks = attacksOn(defect.feature, spec);
  const rounds = Array.from({ length: roundsForDefect }, (_, index) => attacks[index % attacks.length]!);
  const damage = await firstDamage({ spec, feature: defect.feature, folder, servers }, rounds);
  if (damage !== undefined) return { result: 'confirmed', evidence: damage };
  return { result: 'not shown', evidence: `${rounds.length} rounds did not show that ${defect.flaw}` };
}

function attacksOn(feature: string, { deployments }: Spec): readonly Attack[] {
  const attacks = features[feature]!.hasCache ? [forCaches, ...crowds] : crowds;
  return deployments.includes('crashes') ? attacks.flatMap((attack) => [crash, attack]) : attacks;
}

/** Whether a single client has no rival. Even a defective feature must then keep its invariant, or that invariant proves nothing. */
const isRaceFree = (feature: string) => features[feature]!.backlog === undefined;

async function firstDamage(target: Target, attacks: readonly Attack[]): Promise<string | undefined> {
  for (const [index, attack] of attacks.entries()) {
    const damage = await playRound(target, attack);
    const circumstances = `${attack.clients === 1 ? 'one client' : `${attack.clients} clients`}${attack.kills ? ' and a crash' : ''}`;
    if (damage !== undefined) return `in ${target.feature}, ${damage} (round ${index + 1}, ${circumstances})`;
  }
  return undefined;
}
