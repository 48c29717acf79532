/** Drafts the machines of a stack: one for each service and each database, with variables that lead from one to another. */

import { shellScriptsOf } from '../../../sim/init/reading/databases.ts';
import {
  type Database,
  environmentOf,
  settingFor,
  settingOf,
  usualDatabases,
} from '../../../sim/init/reading/environment.ts';
import {
  type ApplicationProject,
  type DraftProgram,
  variableNames,
} from '../../../sim/init/reading/project.ts';
import {
  type Addressee,
  mentions,
  type StackMember,
  variablesWhere,
} from '../../../sim/init/stack/member.ts';
import { isProxy, servesHttp, writeCount } from '../../../sim/init/stack/signs.ts';
import { defaultsIn } from '../../../sim/init/stack/variables.ts';
import { machineName } from '../machine-names.ts';
import { linksIn, type ServiceLink } from './addresses.ts';
import { type DatabaseUse, usesOf } from './connections.ts';
import { preparationsFor } from './schemas.ts';
import { findStack } from './stack.ts';

interface LinkedService {
  readonly machine: string;
  readonly member: StackMember;
  readonly links: readonly ServiceLink[];
}

/**
 * Undefined unless the working directory has several Node services.
 * @param wanted the machine to which clients are to send their requests, if there is one of that name
 * @throws UsageError one of its files is invalid
 */
export function readStack(wanted?: string): ApplicationProject | undefined {
  const stack = findStack();
  if (stack === undefined) return undefined;
  const { services, tasks, outsiders, servers } = stack;
  const named = new Map<string, Addressee>();
  for (const part of [...services, ...outsiders]) named.set(machineName(part.name, [...named.keys()]), part);
  const names = [...named.keys()];
  const linked = frontFirst(
    services.map((member, at) => ({
      member,
      machine: names[at]!,
      links: linksIn({ ...defaultsIn(member.code), ...member.program.env }, named, names[at]!),
    })),
    wanted,
  );
  const uses = [...linked.map(({ member }) => member), ...tasks].flatMap((member) => usesOf(member, servers));
  const databases = draftDatabases(uses, tasks, names);
  const drafts = linked.map((service) => programFor(service, linked, uses, databases));
  const [program, ...companions] = drafts.map((draft) => draft.program);
  return {
    program: program!,
    companions,
    omitted: outsiders.map(({ name, reason, isNeeded }) => ({ name, reason, ...(isNeeded && { isNeeded }) })),
    databases: [...databases.values()],
    unset: [...new Set(drafts.flatMap(({ unset }) => unset))],
    variables: services.flatMap((member) => variableNames(member.program.env, member.code)),
  };
}

/** Moves the service that clients should call to the front of the list. Pure proxies are avoided, since they have no routes to learn. */
function frontFirst(services: readonly LinkedService[], wanted: string | undefined): LinkedService[] {
  const calls = ({ member: { code }, links }: LinkedService, { machine }: LinkedService) =>
    code.source.includes(`//${machine}:`) ||
    links.some(({ to, variable }) => to === machine && mentions(code, variable));
  const meritsOf = (service: LinkedService) => {
    const { code, ports } = service.member;
    const reached = new Set([service]);
    for (const caller of reached) for (const other of services) if (calls(caller, other)) reached.add(other);
    const writes = writeCount(code);
    // The most important comes first.
    return [
      service.machine === wanted,
      servesHttp(code),
      writes > 0 || !isProxy(code),
      writes > 0,
      ports.size > 0,
      reached.size,
      writes,
    ].map(Number);
  };
  const ranked = services
    .map((service) => ({ service, merits: meritsOf(service) }))
    .sort((left, right) => right.merits.map((merit, at) => merit - left.merits[at]!).find(Boolean) ?? 0);
  return [...new Set([ranked[0]!.service, ...services])];
}

/**
 * Drafts a machine for each database, keyed by `DatabaseUse.key`. skerry watches one database per machine, so a server with several
 * databases becomes several machines.
 */
function draftDatabases(
  uses: readonly DatabaseUse[],
  tasks: readonly StackMember[],
  taken: readonly string[],
): Map<string, Database> {
  const databases = new Map<string, Database>();
  const ofServices = uses.filter(({ member }) => !tasks.includes(member));
  for (const { key, service, container, login, member } of ofServices) {
    if (databases.has(key)) continue;
    const others = ofServices.filter((use) => use.service === service && use.key !== key);
    const usual = usualDatabases[service].name;
    // Keep the container's name if possible, since a program may have it hard-coded as the host.
    const wanted = others.some((use) => use.container === container)
      ? `${member.name}-${usual}`
      : (container?.name ?? usual);
    const name = machineName(wanted, [...taken, ...[...databases.values()].map((other) => other.name)]);
    // A service that also reads another's database does not create its tables.
    const all = uses.filter((use) => use.key === key);
    const main = all.filter(
      (use) => use === uses.find((other) => other.member === use.member && other.service === service),
    );
    const owners = main.length > 0 ? main : all;
    const strangers = others
      .map((use) => use.member)
      .filter((other) => !owners.some((use) => use.member === other));
    const [init = [], ...alternatives] =
      service === 'postgres' ? preparationsFor(owners, tasks, strangers) : [];
    databases.set(key, {
      name,
      service,
      ...login,
      init,
      alternatives,
      shellScripts: shellScriptsOf(container),
    });
  }
  return databases;
}

function programFor(
  { machine, member, links }: LinkedService,
  all: readonly LinkedService[],
  allUses: readonly DatabaseUse[],
  databases: ReadonlyMap<string, Database>,
): { readonly program: DraftProgram; readonly unset: readonly string[] } {
  const { program, code, folder, ports } = member;
  const uses = allUses.filter((use) => use.member === member);
  // A variable that several connections share belongs to the first.
  const connections = Object.fromEntries(
    uses.toReversed().flatMap(({ key, variables }) =>
      variables.flatMap(([name, value]) => {
        const setting = settingFor(databases.get(key)!, name, value);
        return setting === undefined ? [] : [[name, setting]];
      }),
    ),
  );
  const port =
    all.flatMap((other) => other.links).find((link) => link.to === machine && link.port)?.port ??
    [...ports.values()][0];
  const given = {
    ...(port && mentions(code, 'PORT') && { PORT: String(port) }),
    ...variablesWhere(program.env, (name, value) => !settingOf(name, value) || mentions(code, name)),
    ...connections,
  };
  const linked = Object.assign({}, ...links.map((link) => link.env));
  const { env, unset } = environmentOf(
    { ...given, ...linked },
    code.source,
    uses.map(({ key }) => databases.get(key)!),
  );
  return { program: { ...program, name: machine, folder, env: { ...env, ...connections } }, unset };
}
