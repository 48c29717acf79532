/** A spec names a service, as in `balance:row-lock,seat:none+audit-log+etag@replicas`, and decides its right verdict. */
import { deployments } from './catalogue/deployments.ts';
import type { Condition, Deployment, Guard, KnownException } from './catalogue/entries.ts';
import { features } from './catalogue/features.ts';
import { sharedGuards } from './catalogue/guards.ts';
import { noises } from './catalogue/noise.ts';

export interface Part {
  readonly feature: string;
  readonly guard: string;
}

export interface Spec {
  readonly parts: readonly Part[];
  readonly noise: readonly string[];
  readonly deployments: readonly Deployment[];
}

export interface Label {
  /** A correct service has none. */
  readonly defect?: { readonly feature: string; readonly flaw: string };
  readonly exception?: KnownException;
}

/** A mistake in the command line, or in the setup of the machine. */
export class UsageError extends Error {}

/** Equal services have equal names, whatever the order of their entries. */
export function nameOf({ parts, noise, deployments }: Spec): string {
  const guarded = parts.map(({ feature, guard }) => `${feature}:${guard}`).toSorted();
  return [[guarded.join(','), ...noise.toSorted()].join('+'), ...deployments.toSorted()].join('@');
}

/** @throws UsageError the name has an unknown entry, or combines entries whose label would be in doubt */
export function parseSpec(name: string): Spec {
  const [service = '', ...deployed] = name.split('@');
  const [guarded = '', ...noise] = service.split('+');
  const parts = guarded.split(',').map((part) => {
    const [feature = '', guard = ''] = part.split(':');
    return { feature, guard };
  });
  const spec = { parts, noise, deployments: deployed as Deployment[] };
  const problem = problemOf(spec);
  if (problem !== undefined) throw new UsageError(`${name}: ${problem}`);
  return spec;
}

/** All guards that fit a feature, by name. */
export function guardsOf(feature: string): Readonly<Record<string, Guard>> {
  const { traits, guards } = features[feature]!;
  const shared = Object.entries(sharedGuards).filter(
    ([, { unfitFor = [] }]) => traits !== undefined && !unfitFor.some((trait) => traits.includes(trait)),
  );
  return { ...Object.fromEntries(shared), ...guards };
}

export const guardOf = ({ feature, guard }: Part): Guard =>
  features[feature]!.guards?.[guard] ?? sharedGuards[guard]!;

/** The flaws of a part's guard that do harm in these deployments. */
export function flawsOf(part: Part, deployed: readonly Deployment[]): string[] {
  const feature = features[part.feature]!;
  const conditions = new Set<Condition>(deployed.flatMap((name) => deployments[name].conditions(feature)));
  conditions.add('always');
  if (feature.traits?.includes('write skew')) conditions.add('write skew');
  if (feature.traits?.includes('worker')) conditions.add('several processes');
  return [...conditions].flatMap((condition) => guardOf(part).flaws?.[condition] ?? []);
}

export const fitsDeployments = (
  { unfitFor = [] }: { readonly unfitFor?: readonly Deployment[] },
  deployed: readonly Deployment[],
): boolean => !unfitFor.some((name) => deployed.includes(name));

const defectiveParts = (spec: Spec) =>
  spec.parts.filter((part) => flawsOf(part, spec.deployments).length > 0);

function problemOf(spec: Spec): string | undefined {
  const featureNames = spec.parts.map(({ feature }) => feature);
  const unknown =
    unknownAmong(featureNames, features, 'the features') ??
    spec.parts
      .map(({ feature, guard }) => unknownAmong([guard], guardsOf(feature), `the guards for ${feature}`))
      .find((problem) => problem !== undefined) ??
    unknownAmong(spec.noise, noises, 'the kinds of noise') ??
    unknownAmong(spec.deployments, deployments, 'the deployments');
  if (unknown !== undefined) return unknown;
  const names = [...featureNames, ...spec.noise, ...spec.deployments];
  const repeated = names.find((name, index) => names.indexOf(name) !== index);
  if (repeated !== undefined) return `${repeated} is named twice`;
  const unfit =
    featureNames.find((name) => !fitsDeployments(features[name]!, spec.deployments)) ??
    spec.noise.find((name) => !fitsDeployments(noises[name]!, spec.deployments));
  if (unfit !== undefined) return `${unfit} has no certain verdict with ${spec.deployments.join(' and ')}`;
  return defectiveParts(spec).length > 1 ? 'at most one feature may be defective' : undefined;
}

function unknownAmong(names: readonly string[], known: object, title: string): string | undefined {
  const unknown = names.find((name) => !Object.hasOwn(known, name));
  return unknown === undefined
    ? undefined
    : `"${unknown}" is not one of ${title}: ${Object.keys(known).join(', ')}`;
}

export function labelOf(spec: Spec): Label {
  const [part] = defectiveParts(spec);
  const counted = spec.noise
    .flatMap((name) => noises[name]!.counts ?? [])
    .find(({ conflicts }) => spec.parts.some((each) => guardOf(each).onConflict === conflicts));
  return {
    defect: part && { feature: part.feature, flaw: flawsOf(part, spec.deployments).join(', and ') },
    exception: part === undefined ? counted?.exception : undefined,
  };
}
