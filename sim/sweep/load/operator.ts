/** Loads the requests and commands that a scenario names under `operator`. */

import type { ProgramClient } from '../../../protocols/clients.ts';
import { variantsOfTask } from '../../engine/scenario/machines/placeholders.ts';
import { programSchema } from '../../engine/scenario/machines/program.ts';
import type { Machines } from '../../engine/scenario/machines/spec.ts';
import type { OperatorTasks } from '../../engine/scenario/operator.ts';
import type { MakeAttempt } from '../../engine/world/machines/operator.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { CookieJar } from '../../http/client/cookies.ts';
import { deliver } from '../../http/client/exchange.ts';
import { clientOn } from '../../http/client/on-machine.ts';
import { excerptOf } from '../../http/messages.ts';
import { typeOfBody } from '../../http/requests/fill.ts';
import { runCommand } from '../../programs/functions/client-program.ts';
import type { CompilerOutputs } from '../../programs/linux/command/compilers.ts';
import { EntryError } from '../../sandbox/modules/module-error.ts';
import { joinModules, type WithMachines } from './machines.ts';
import { looksLikeRequest, requestIn } from './operator-task.ts';
import { loadCommand } from './programs.ts';

/** Resolves with what has gone wrong, if anything has. */
type Perform = (host: ProcessHost) => Promise<string | undefined>;

const requestMsMax = 10_000;

/** @throws ModuleError the program of a command is missing or has a syntax error */
export async function withOperator(
  { catalogue, module }: WithMachines,
  tasks: OperatorTasks,
  machines: Machines,
  compilerOutputs: CompilerOutputs,
): Promise<WithMachines> {
  let joined = module;
  async function load(task: string, text: string): Promise<Perform> {
    const request = requestIn(text);
    const [unknown] = /\{[a-z]\w*\}/i.exec(request ? text : '') ?? [];
    if (unknown !== undefined) {
      const hint = 'write {machine} for the server concerned, and {leader} for the member to ask';
      const message = `${unknown} is not a placeholder`;
      throw new EntryError(text, { path: ['operator', task], code: 'syntax', message, hint });
    }
    if (request !== undefined) return (host) => send(request, host);
    if (looksLikeRequest(text)) {
      const hint = `write the whole URL, as in ${text.split(' ')[0]} http://{leader}:8080/members/{machine}`;
      const message = 'this request does not say where it goes';
      throw new EntryError(text, { path: ['operator', task], code: 'syntax', message, hint });
    }
    const setting = { folder: module.file, sleeps: true, compilerOutputs };
    const { start, modules } = await loadCommand(programSchema.parse({ run: text }), setting, [
      'operator',
      task,
    ]);
    joined = modules.reduce(joinModules, joined);
    return (host) => runCommand(start, host).then((failure) => failure && `${text} ${failure}`);
  }

  const byText = new Map<string, Perform>();
  const byAttempt = new Map<string, Perform>();
  for (const [task, written] of Object.entries(tasks))
    for (const { server, leader, text } of variantsOfTask(written, machines)) {
      byText.set(text, byText.get(text) ?? (await load(task, text)));
      byAttempt.set(`${task} ${server} ${leader}`, byText.get(text)!);
    }
  const makeAttempt: MakeAttempt = (host, { task, server, leader }) =>
    byAttempt.get(`${task} ${server} ${leader}`)!(host);
  return { catalogue: { ...catalogue, makeAttempt }, module: joined };
}

async function send({ method, url, body }: NonNullable<ReturnType<typeof requestIn>>, host: ProcessHost) {
  const client = clientOn(host);
  const { response, error } = await deliver(
    { host, client: client as ProgramClient, jar: new CookieJar(), timeoutMs: requestMsMax },
    {
      method,
      url,
      ...(body === undefined ? { headers: {} } : { body, headers: { 'content-type': typeOfBody(body) } }),
    },
  );
  client.closeIdleConnections();
  if (response === undefined) return `${method} ${url} got no response: ${(error as Error).message}`;
  const { answer, status, text } = response;
  const hasSucceeded = answer.kind === 'success' && status < 300;
  return hasSucceeded ? undefined : `${method} ${url} got ${answer.label} ${excerptOf(text)}`.trim();
}
