/** Chooses services: from a seed, or so that they cover the catalogue. */
import { createHash } from 'node:crypto';
import { deployments } from './catalogue/deployments.ts';
import type { Deployment } from './catalogue/entries.ts';
import { features } from './catalogue/features.ts';
import { sharedGuards } from './catalogue/guards.ts';
import { noises } from './catalogue/noise.ts';
import { fitsDeployments, flawsOf, guardsOf, type Part, type Spec } from './spec.ts';

const deploymentNames = Object.keys(deployments) as Deployment[];

/** Each choice depends on its label and not on earlier choices, so a new entry in the catalogue changes few seeds. */
class Dice {
  readonly #seed: number;

  constructor(seed: number) {
    this.#seed = seed;
  }

  below(limit: number, label: string): number {
    return createHash('sha256').update(`${this.#seed}/${label}`).digest().readUInt32BE() % limit;
  }

  chance(percent: number, label: string): boolean {
    return this.below(100, label) < percent;
  }

  shuffled(names: readonly string[], label: string): string[] {
    const ranks = new Map(names.map((name) => [name, this.below(2 ** 32, `${label}/${name}`)]));
    return [...ranks.keys()].sort((left, right) => ranks.get(left)! - ranks.get(right)!);
  }
}

const allParts: readonly Part[] = Object.keys(features).flatMap((feature) =>
  Object.keys(guardsOf(feature)).map((guard) => ({ feature, guard })),
);

const isShared = ({ feature, guard }: Part) => features[feature]!.guards?.[guard] === undefined;

/** An even seed gives a correct service, and an odd seed one with exactly one flaw. */
export function draw(seed: number): Spec {
  const dice = new Dice(seed);
  const deployed = deploymentNames.filter((name) => dice.chance(deployments[name].percent, name));
  const withFlaws = (count: number) =>
    allParts.filter(
      (part) =>
        fitsDeployments(features[part.feature]!, deployed) && flawsOf(part, deployed).length === count,
    );
  // Few flaws need a deployment, so an even draw would seldom test one.
  const candidates = preferring(
    withFlaws(seed % 2),
    (part) => flawsOf(part, []).length === 0,
    dice.chance(70, 'flaw of the deployment'),
  );
  const first = drawPart(dice, candidates, 'first');
  const others = withFlaws(0).filter(({ feature }) => feature !== first.feature);
  const fittingNoise = Object.keys(noises).filter((name) => fitsDeployments(noises[name]!, deployed));
  return {
    parts: dice.chance(20, 'second feature') ? [first, drawPart(dice, others, 'second')] : [first],
    noise: dice.shuffled(fittingNoise, 'noise').slice(0, dice.below(5, 'kinds of noise')),
    deployments: deployed,
  };
}

function drawPart(dice: Dice, candidates: readonly Part[], label: string): Part {
  const [feature] = dice.shuffled([...new Set(candidates.map((part) => part.feature))], `${label} feature`);
  const parts = preferring(
    candidates.filter((part) => part.feature === feature),
    (part) => !isShared(part),
    dice.chance(30, `${label} guard belongs to the feature`),
  );
  const [guard] = dice.shuffled(
    parts.map((part) => part.guard),
    `${label} guard`,
  );
  return { feature: feature!, guard: guard! };
}

function preferring(parts: readonly Part[], isPreferred: (part: Part) => boolean, applies: boolean) {
  return applies && parts.some(isPreferred) ? parts.filter(isPreferred) : parts;
}

/** A part by itself, and in each deployment that turns it from correct to defective. */
function deploymentsThatMatter(part: Part): Spec[] {
  const harmful = deploymentNames.filter(
    (name) =>
      fitsDeployments(features[part.feature]!, [name]) &&
      flawsOf(part, []).length === 0 &&
      flawsOf(part, [name]).length > 0,
  );
  return [[], ...harmful.map((name) => [name])].map((deployed) => ({
    parts: [part],
    noise: [],
    deployments: deployed,
  }));
}

/** Every feature with every guard that fits it. */
export const everyPair = (): Spec[] => allParts.flatMap(deploymentsThatMatter);

/** Every guard of a feature, and every shared guard with one feature for each label and deployment that it can have. */
export function everyGuard(): Spec[] {
  const pairs = everyPair();
  const ofSharedGuards = Object.keys(sharedGuards).flatMap((guard, index) => {
    const byKind = new Map<string, Spec[]>();
    for (const spec of pairs.filter(({ parts: [part] }) => part!.guard === guard && isShared(part!))) {
      const kind = `${spec.deployments} ${flawsOf(spec.parts[0]!, spec.deployments).length}`;
      byKind.set(kind, [...(byKind.get(kind) ?? []), spec]);
    }
    return [...byKind.values()].map((specs) => specs[index % specs.length]!);
  });
  return [...ofSharedGuards, ...pairs.filter(({ parts: [part] }) => !isShared(part!))];
}
