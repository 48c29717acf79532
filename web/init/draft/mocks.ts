/** Adds mocks for the outside hosts and mail servers that a service calls during its trial. */

import { asString, propertiesOf } from '../../../sim/check/plain.ts';
import type { MissingFeature } from '../../../sim/engine/world/programs/missing-features.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { mailConnectionEvent } from '../../../sim/http/servers/mock.ts';
import { placesOf } from '../../../sim/http/servers/openid.ts';

/** What the runs of a trial have shown. */
export interface OutsideCalls {
  readonly missingFeatures: MissingFeature[];
  /** The names of the `missingFeatures` (things that the simulation lacks, such as outside hosts) that came up while handling a request. */
  readonly inRequests: string[];
  /** The machines that have been called. */
  readonly active: string[];
}

export interface DraftMock {
  readonly name: string;
  readonly missingFeature: Pick<MissingFeature, 'kind' | 'name'>;
  readonly routes: readonly string[];
  /** Set if the host has turned out to be an OpenID Connect provider. */
  readonly issuer?: string | undefined;
}

/** Adds what a run shows to `calls`. */
export function watchOutsideCalls(world: World, calls: OutsideCalls): void {
  world.observers.subscribe({
    event(name, index) {
      if (name === 'http/request' || name === mailConnectionEvent) calls.active.push(world.names[index]!);
    },
  });
  world.programs.cleanUps.push(() => {
    calls.missingFeatures.push(...world.programs.missingFeatures.list());
    calls.inRequests.push(...world.programs.missingFeatures.inRequests);
  });
}

/** The most times that a trial is repeated with more mocks. Once a mock answers one call, the service may go on to call another host. */
const retriesMax = 6;

export const needsMock = ({ kind, name }: MissingFeature, knownHosts: readonly string[]): boolean =>
  ['host', 'mail', 'provider'].includes(kind) && !knownHosts.includes(name);

/**
 * Repeats a trial until it shows no further hosts. A mock that is never reached is dropped again: its host speaks another protocol.
 * @param taken the names of the other machines
 * @param earlier the mocks to begin with. Those among them that the service no longer calls are not in the result's `mocks`
 * @param attempt gets the hosts that have been dealt with, or undefined on the last attempt
 */
export async function tryWithMocks<Trial extends { readonly outside?: OutsideCalls }>(
  taken: readonly string[],
  earlier: readonly DraftMock[],
  attempt: (mocks: readonly DraftMock[], knownHosts: readonly string[] | undefined) => Promise<Trial>,
): Promise<Trial & { readonly mocks: readonly DraftMock[] }> {
  const [known, active] = [earlier.map(({ missingFeature }) => missingFeature.name), [] as string[]];
  let mocks = [...earlier];
  for (let retries = 0; ; retries += 1) {
    const trial = await attempt(mocks, retries < retriesMax ? known : undefined);
    const { outside } = trial;
    if (outside === undefined) return { ...trial, mocks };
    active.push(...new Set(outside.active));
    mocks = mocks.map((mock) => withRoutes(mock, outside));
    const knownBefore = known.length;
    let next = [...mocks];
    for (const missingFeature of outside.missingFeatures) {
      if (!needsMock(missingFeature, known)) continue;
      known.push(missingFeature.name);
      const { hosts } = placesOf(missingFeature.kind === 'provider' ? missingFeature.name : undefined);
      next = next.map((mock) =>
        hosts.includes(mock.missingFeature.name) ? { ...mock, issuer: missingFeature.name } : mock,
      );
      if (missingFeature.kind !== 'provider')
        next.push({
          name: nameFor(missingFeature, [...taken, ...next.map(({ name }) => name)]),
          missingFeature,
          routes: [],
        });
    }
    const isComplete = known.length === knownBefore;
    const isActive = ({ name }: DraftMock) => active.includes(name);
    const isEarlier = ({ name }: DraftMock) => earlier.some((other) => other.name === name);
    if (isComplete) next = next.filter((mock) => isActive(mock) || isEarlier(mock));
    if ((isComplete && next.length === mocks.length) || retries === retriesMax)
      return { ...trial, mocks: mocks.filter((mock) => isActive(mock) || !isEarlier(mock)) };
    mocks = next;
  }
}

/** Adds a route for each call made by a request. Background calls, such as telemetry, get none, so they are not compared. */
function withRoutes(mock: DraftMock, { inRequests }: OutsideCalls): DraftMock {
  const seen = inRequests.flatMap((call) => {
    const [, method, host, path] = /^(GET|POST|PUT|PATCH|DELETE) ([^/]+)(.*)/.exec(call) ?? [];
    return host === mock.missingFeature.name ? `${method} ${path}` : [];
  });
  return { ...mock, routes: [...new Set([...mock.routes, ...seen])] };
}

/** Derives an unused machine name for a mock from its host: `stripe` for api.stripe.com. */
function nameFor({ kind, name: host }: MissingFeature, taken: readonly string[]): string {
  const labels =
    kind === 'mail' || /^smtp\b/.test(host)
      ? ['mail']
      : (host.replace(/\.[^.]*$/, '').match(/[a-z]{2,}/g) ?? []);
  let name = labels.pop() ?? 'outside';
  while ([...taken, 'test', 'operator'].includes(name)) name = `${labels.pop() ?? 'other'}-${name}`;
  return name;
}

/** The section `machines` of the learnt file. Empty without mocks. */
export const mocksText = (mocks: readonly DraftMock[]): string =>
  mocks
    .flatMap(({ name, missingFeature, routes, issuer }, at) => [
      ...(at === 0 ? ['machines:'] : []),
      `  ${name}:`,
      `    ${missingFeature.kind === 'mail' ? 'smtp' : 'host'}: ${missingFeature.name}`,
      ...(issuer === undefined ? [] : [`    issuer: ${issuer}`]),
      '    faults: {} # without this line, some calls fail',
      ...(routes.length > 0
        ? ['    routes: # in your scenario, add the json response that the service expects from each']
        : []),
      ...routes.map((route) => `      ${/^[\w /{}.-]+$/.test(route) ? route : JSON.stringify(route)}: {}`),
    ])
    .map((line) => `${line}\n`)
    .join('');

/** Reads the mocks back from the `machines` section that `mocksText` wrote. */
export const mocksIn = (machines: unknown): DraftMock[] =>
  Object.entries(propertiesOf(machines)).map(([name, entry]) => {
    const { host, smtp, issuer, routes } = propertiesOf(entry);
    return {
      name,
      missingFeature: { kind: host ? 'host' : 'mail', name: String(host ?? smtp) },
      routes: Object.keys(propertiesOf(routes)),
      issuer: asString(issuer),
    };
  });

export const mockText = ({ name, missingFeature, issuer }: DraftMock): string =>
  `${name}: a mock of ${missingFeature.kind === 'mail' ? 'the mail server at localhost:' : ''}${issuer ?? missingFeature.name}`;
