/** Reads how far a scenario that already exists answers the questions of `skerry init`. */
import { parse } from 'yaml';
import { isMap } from '../../check/plain.ts';
import type { WorkloadSettings } from './cluster-job.ts';
import { isNodePackage, languageOf } from './languages.ts';
import { describesCluster } from './readme.ts';
import { blankMark, type ClientType, clientTypes, questions } from './scenario-text.ts';

/** `functions` are exported by the machines themselves, whereas a `client` is a program of its own. Its `run` may be a blank. */
export type WrittenWorkload =
  | { readonly is: 'requests' | 'functions' }
  | { readonly is: 'blank'; readonly settings: WorkloadSettings }
  | { readonly is: 'client'; readonly settings: { readonly type: ClientType; readonly run: unknown } };

/**
 * Undefined if the scenario is not that of a cluster of programs.
 * @param text valid YAML
 */
export function workloadOfCluster(text: string): WrittenWorkload | undefined {
  const scenario: unknown = parse(text);
  const isOurs = text.includes(questions.nodes);
  if (!isMap(scenario) || !isMap(scenario.machines) || 'extends' in scenario) return undefined;
  // A scenario in the style of JSON has no lines that could be replaced.
  if (!/^machines:/m.test(text)) return undefined;
  const workload = isMap(scenario.workload) ? scenario.workload : {};
  if (Object.hasOwn(clientTypes, String(workload.type)))
    return 'run' in workload
      ? { is: 'client', settings: { ...workload, type: workload.type as ClientType, run: workload.run } }
      : { is: 'functions' };
  const { model, type, run, target, requests: _, ...settings } = workload;
  const requests = isMap(workload.requests) ? Object.values(workload.requests) : [];
  const hasRequests = requests.some((request) => !JSON.stringify(request).includes(`/${blankMark}/`));
  if (hasRequests) return isOurs || model === 'kv' ? { is: 'requests' } : undefined;
  if (type !== undefined && type !== blankMark) return isOurs ? { is: 'functions' } : undefined;
  return isOurs || model === 'kv' || areNodes(Object.values(scenario.machines))
    ? { is: 'blank', settings }
    : undefined;
}

/** Whether machines that the user has written seem to be the nodes of a cluster, and not the programs of a web service. */
function areNodes(entries: readonly unknown[]): boolean {
  if (entries.some((entry) => isMap(entry) && 'service' in entry)) return false;
  const hasCopies = entries.length > 1 || entries.some((entry) => isMap(entry) && 'count' in entry);
  const runs = entries.map((entry) => String(isMap(entry) ? entry.run : entry));
  const hasNoApplication = !isNodePackage('.') && languageOf(runs) !== 'javascript';
  return (
    hasNoApplication || /\{(peers|all)\b/.test(JSON.stringify(entries)) || (hasCopies && describesCluster())
  );
}
