/** Checks the machines that a scenario names. */

import type { HostId } from '../../../../protocols/host.ts';
import { didYouMean, listed } from '../../../check/names/nearest.ts';
import { isMap } from '../../../check/plain.ts';
import { notationOf } from '../faults/kinds.ts';
import { among, type Mention, mentionsOf } from '../faults/notation.ts';
import { type Hosts, operatorId } from '../hosts.ts';
import type { Issue } from '../problem.ts';
import { unknownName } from './issues.ts';
import type { Sections } from './schema.ts';
import type { DataMap } from './source.ts';
import { changingRoles, targetNames } from './values.ts';

/** Reports every name in the scenario that is not the name of a machine or a target, and links and regions that make no sense. */
export function hostIssues(
  { servers, clients }: Hosts,
  roleNames: readonly string[],
  sections: Sections,
  written: DataMap,
): Issue[] {
  const { leader = 'none' } = sections.study ?? {};
  const mentions: Mention[] = [
    ...(sections.network?.links ?? []).flatMap(({ from, to }, index): Mention[] => [
      { host: from, path: ['network', 'links', index, 'from'] },
      { host: to, path: ['network', 'links', index, 'to'] },
    ]),
    ...Object.entries(sections.network?.regions ?? {}).flatMap(([name, hosts]) =>
      among(hosts, ['network', 'regions', name]),
    ),
    ...(sections.faults ?? []).flatMap(({ fault }, index) => {
      const line = Array.isArray(written.faults) ? written.faults[index] : undefined;
      const { kind } = fault;
      const path = ['faults', index, kind];
      return mentionsOf(notationOf(kind), fault, path, isMap(line) ? line[kind] : undefined);
    }),
    ...(Array.isArray(sections.core) ? among(sections.core, ['core']) : []),
    ...(sections.faults ?? []).flatMap(({ when }, index): Mention[] =>
      when?.host === undefined ? [] : [{ host: when.host, path: ['faults', index, 'when', 'host'] }],
    ),
    ...(sections.workload?.script ?? []).map(({ client }, index) => ({
      host: client,
      path: ['workload', 'script', index, 'client'],
    })),
    ...(sections.workload?.script ?? []).flatMap(({ server }, index) =>
      server === undefined ? [] : { host: server, path: ['workload', 'script', index, 'server'] },
    ),
    ...(leader === 'none' || leader === 'elected' ? [] : [{ host: leader, path: ['study', 'leader'] }]),
    ...(sections.nemesis?.targets ?? []).flatMap((targets, index) =>
      among(targets, ['nemesis', 'targets', index]),
    ),
  ];
  const ids = servers.map(({ id }) => id);
  const known = new Set([...ids, ...clients, ...(sections.operator ? [operatorId] : [])]);
  const roles = [...new Set(servers.map(({ role }) => role))];
  const ranges = [...roles.map((role) => ids.filter((_, at) => servers[at]!.role === role)), clients]
    .filter(({ length }) => length > 0)
    .map(range);
  const hint = `the machines are ${listed(ranges)}`;
  const targets = [...new Set([...targetNames, ...roleNames, ...changingRoles])];
  const strangers = mentions.flatMap(({ path, ...mention }): Issue[] => {
    if ('target' in mention) {
      const { target } = mention;
      const cure = known.has(target)
        ? `write a list of machines: [${target}], or [[${target}]] in a nemesis`
        : (didYouMean(target, targets) ??
          `write ${listed([...targetNames, ...roleNames, 'a list of machines'], 'or')}`);
      return targets.includes(target)
        ? []
        : [{ ...unknownName('target', target, targets, path), hint: cure }];
    }
    const { host } = mention;
    const message = `there is no machine "${host}"`;
    const cure = targets.includes(host)
      ? `${hint}; a target such as ${host} stands alone, without brackets`
      : hint;
    return known.has(host) ? [] : [{ path, code: 'unknown-host', name: host, message, hint: cure }];
  });
  return [...strangers, ...linkIssues(sections), ...regionIssues(sections)];
}

function linkIssues({ network }: Sections): Issue[] {
  const issues: Issue[] = [];
  const seen = new Set<string>();
  for (const [index, { from, to }] of (network?.links ?? []).entries()) {
    const name = `${from} to ${to}`;
    const path = ['network', 'links', index];
    if (from === to)
      issues.push({ path: [...path, 'to'], code: 'no-effect', message: `${from} has no link to itself` });
    else if (seen.has(name)) {
      issues.push({ path, code: 'duplicate', name, message: `the link from ${name} is listed twice` });
    }
    seen.add(name);
  }
  return issues;
}

function regionIssues({ network }: Sections): Issue[] {
  const issues: Issue[] = [];
  const regions = network?.regions ?? {};
  const regionOf = new Map<HostId, string>();
  for (const [name, hosts] of Object.entries(regions)) {
    for (const [index, host] of hosts.entries()) {
      const path = ['network', 'regions', name, index];
      const before = regionOf.get(host) ?? name;
      if (before !== name)
        issues.push({ path, code: 'duplicate', name: host, message: `machine "${host}" is in two regions` });
      regionOf.set(host, before);
    }
  }
  const seen = new Set<string>();
  for (const [index, { regions: pair }] of (network?.between ?? []).entries()) {
    const path = ['network', 'between', index, 'regions'];
    for (const [place, name] of pair.entries()) {
      if (!Object.hasOwn(regions, name)) {
        issues.push(unknownName('region', name, Object.keys(regions), [...path, place]));
      }
    }
    const key = [...pair].sort().join(' and ');
    if (seen.has(key)) {
      issues.push({
        path,
        code: 'duplicate',
        name: key,
        message: `the links between ${key} are listed twice`,
      });
    }
    seen.add(key);
  }
  return issues;
}

const range = (ids: readonly HostId[]): string => (ids.length === 1 ? ids[0]! : `${ids[0]} to ${ids.at(-1)}`);
