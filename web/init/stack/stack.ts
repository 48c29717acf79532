/** A stack is a project with several Node services, which a Compose file or a workspace lists. */

import { serviceOfImage } from '../../../sim/init/reading/databases.ts';
import { settingOf } from '../../../sim/init/reading/environment.ts';
import { startProgram } from '../../../sim/init/reading/scripts.ts';
import { storeRefusal, unsupportedStoreOf } from '../../../sim/init/reading/unsupported-stores.ts';
import { type ComposeService, readComposeServices } from '../../../sim/init/stack/compose-services.ts';
import { containerPart } from '../../../sim/init/stack/containers.ts';
import {
  mentions,
  type Outsider,
  packageOf,
  type StackMember,
  type StackPart,
  within,
} from '../../../sim/init/stack/member.ts';
import { servesHttp } from '../../../sim/init/stack/signs.ts';
import { UsageError } from '../../../sim/platform/usage-error.ts';
import { packageParts } from './packages.ts';

export interface ServiceStack {
  readonly services: readonly StackMember[];
  readonly tasks: readonly StackMember[];
  readonly outsiders: readonly Outsider[];
  /** The containers of Postgres and Redis. */
  readonly servers: readonly ComposeService[];
}

/**
 * The stack in the working directory. Undefined if there is at most one Node service.
 * @throws UsageError the Compose file or a package.json is invalid, or no service has a database that can be simulated
 */
export function findStack(): ServiceStack | undefined {
  const containers = readComposeServices();
  const servers = containers.filter(({ base }) => serviceOfImage(base));
  const ofCompose = containers.filter((container) => !servers.includes(container)).map(containerPart);
  const parts =
    servicesAmong(ofCompose).length > 1 || hasServiceAtRoot() ? ofCompose : withPackages(ofCompose);
  const services = servicesAmong(parts);
  if (services.length < 2 || !services.some(({ code }) => servesHttp(code))) return undefined;
  return withoutUnsupported({
    services,
    tasks: parts.flatMap((part) => (part.role === 'task' ? part : [])),
    outsiders: parts.filter((part) => part.role === 'omitted'),
    servers,
  });
}

function withoutUnsupported(stack: ServiceStack): ServiceStack {
  const refused = stack.services.flatMap((member) => {
    const store = within(member.folder, () => unsupportedStoreOf(member.code));
    return store === undefined ? [] : { member, store };
  });
  const services = stack.services.filter((service) => !refused.some(({ member }) => member === service));
  if (!services.some(({ code }) => servesHttp(code)))
    throw storeRefusal(refused[0]!.member.name, refused[0]!.store);
  const outsiders = refused.map(({ member, store }) => ({
    ...member,
    reason: `skerry cannot run ${store.name}. ${store.wayOut}`,
    isNeeded: true as const,
  }));
  return { ...stack, services, outsiders: [...outsiders, ...stack.outsiders] };
}

function hasServiceAtRoot(): boolean {
  const start = startProgram();
  return !(start instanceof UsageError) && start?.entry !== undefined && packageOf(start, '.') === '.';
}

/**
 * Adds the workspace's packages that Compose does not run. Many Compose files only list databases, and leave services to a package manager.
 */
function withPackages(ofCompose: readonly StackPart[]): StackPart[] {
  const folders = ofCompose.flatMap((part) => (part.role === 'omitted' ? [] : part.folder));
  const packages = packageParts().filter((part) => part.role === 'omitted' || !folders.includes(part.folder));
  const isReplaced = (part: StackPart) =>
    part.role === 'omitted' && packages.some(({ name }) => name === part.name);
  return [...ofCompose.filter((part) => !isReplaced(part)), ...packages];
}

/** Replicas of a service, and its variants for development and production, count as one. */
function servicesAmong(parts: readonly StackPart[]): StackMember[] {
  const services = new Map<string, StackMember>();
  for (const part of parts) {
    if (part.role !== 'application') continue;
    const { entry, run, args, env } = part.program;
    const settings = Object.entries(env).filter(
      ([name, value]) =>
        !['PORT', 'NODE_ENV'].includes(name) && !settingOf(name, value) && mentions(part.code, name),
    );
    const key = JSON.stringify([entry ?? run, args, settings.sort()]);
    const first = services.get(key);
    services.set(key, first ? { ...first, hosts: [...first.hosts, ...part.hosts] } : part);
  }
  return [...services.values()];
}
