/** Replaces `workload.openapi` by the requests that the document describes, so that a failure file does not depend on it. */
import { resolve } from 'node:path';
import { ModuleError } from '../../modules/module-error.ts';
import { importOptional } from '../../modules/optional-packages.ts';
import { mergePatch } from '../../scenario/notation/extends.ts';
import { type DataMap, type Draft, isMap, type SourceData } from '../../scenario/notation/source.ts';
import type { ProblemDetails } from '../../scenario/problem.ts';
import { type ApiOperation, readOperations } from './document.ts';
import { Generator } from './generator.ts';

const packages = [
  { name: '@apidevtools/swagger-parser', major: 12 },
  { name: 'fast-check', major: 4 },
];

/**
 * Changes the draft itself. Its own `requests` change the generated ones as a scenario changes the one that it extends.
 * @param folder where its relative paths start
 * @param fileProblem says why the document cannot be read
 * @throws ModuleError the document is missing or invalid
 * @throws MissingPackageError
 */
export async function expandOpenApi(
  { source }: Draft,
  folder: string,
  fileProblem: (error: NodeJS.ErrnoException) => ProblemDetails,
): Promise<void> {
  const workload = isMap(source.root) ? source.root.workload : undefined;
  if (!isMap(workload) || typeof workload.openapi !== 'string') return;
  const [{ default: parser }, fc] = await importOptional('workload.openapi', packages, () =>
    Promise.all([import('@apidevtools/swagger-parser'), import('fast-check')]),
  );
  const path = ['workload', 'openapi'];
  const all = await readOperations(resolve(folder, workload.openapi), parser).catch((error) => {
    throw error instanceof ModuleError
      ? error
      : new ModuleError([source.locate({ path, ...fileProblem(error) })]);
  });
  const written = isMap(workload.requests) ? workload.requests : {};
  const before = [workload.setup, workload.login].flatMap((steps) => (Array.isArray(steps) ? steps : []));
  const hasBase = (operation: ApiOperation) =>
    String(workload.target).replace(/\/$/, '').endsWith(operation.base);
  const operations = all
    .map((operation) => (hasBase(operation) ? { ...operation, base: '' } : operation))
    .filter(
      (operation) =>
        written[operation.name] !== null &&
        (operation.name in written || !isLogin(operation, workload.login)),
    );
  const variables = isMap(workload.variables) ? workload.variables : {};
  const given = new Set([...Object.keys(variables), ...before.flatMap(capturedBy)]);
  const generated = new Generator(operations, given, fc);

  const { line, column } = source.locate({ path, code: 'missing', message: '' });
  for (const name of Object.keys(generated.requests)) {
    if (line && column && !(name in written))
      source.setLocation(['workload', 'requests', name], { value: { line, column } });
  }
  // A null that removes nothing stays, so that a misspelt name is reported.
  const changes = Object.entries(written).filter(
    ([name, value]) => value !== null || !all.some((operation) => operation.name === name),
  );
  workload.requests = mergePatch(generated.requests, Object.fromEntries(changes));
  workload.variables = { ...generated.variables, ...variables };
  delete workload.openapi;
}

const capturedBy = (step: SourceData): string[] =>
  isMap(step) && isMap(step.capture) ? Object.keys(step.capture) : [];

/** Clients that signed up or logged in again with generated values would lose their sessions. */
function isLogin({ method, base, path }: ApiOperation, login: SourceData | undefined): boolean {
  const lines = (Array.isArray(login) ? login : []).map((step) =>
    String(isMap(step) ? (step as DataMap).request : step),
  );
  return (
    method !== 'GET' &&
    lines.some((line) => line.startsWith(`${method} `) && line.split(' ')[1]!.endsWith(base + path))
  );
}
