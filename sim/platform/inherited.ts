import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

/** Finds out a fact about this computer once. Workers that start later inherit it, so it must be plain data. */
export function inherited<Fact extends string | object>(name: string, find: () => Fact): Fact {
  const key = `skerry: ${name}`;
  if (getEnvironmentData(key) === undefined) setEnvironmentData(key, find());
  return getEnvironmentData(key) as Fact;
}
