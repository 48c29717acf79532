/** Notes the commands and servers that a program has not found, each with the line of a scenario that would supply it. */

import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { Endpoint } from '../../engine/world/sockets/api.ts';
import { refusalHere } from '../../sandbox/guards/unsupported.ts';
import type { EventLoop } from './loop/event-loop.ts';

interface Asker {
  readonly host: ProcessHost;
  readonly loop: EventLoop;
}

/** The ports of SMTP, and those of the mail catchers that developers run. */
export const mailPorts: readonly number[] = [25, 465, 587, 1025, 2525];

export function noteMissingCommand({ host, loop }: Asker, name: string): void {
  const instead = `mock its output in the machine's entry: commands: { ${name}: "…" }`;
  const refusal = refusalHere(`the command ${name}`, instead);
  const { task } = loop.tasks.current;
  const signs = [`${name} ENOENT`, `sh: 1: ${name}`, `command failed ${name}`, `code 127 ${name}`];
  // "File not found" and "id is required" are not about commands.
  if (!/^(file|id|which|host|hostname|date|time|service|locale|env)$/.test(name)) {
    signs.push(
      ...['not', 'is not', 'was not', 'is required', 'is missing', 'must be installed'].map(
        (end) => `${name} ${end}`,
      ),
      ...['find', 'install', 'missing', 'run'].map((start) => `${start} ${name}`),
    );
  }
  host.run.missingFeatures.note({ kind: 'command', name, host: host.id, refusal, signs, task });
}

/** What a lookup of a name finds at this moment. A name that no machine has is noted, unlike one whose machine is only down. */
export function currentAddressesOf(asker: Pick<Asker, 'host'> & Partial<Asker>, name: string): string[] {
  const { sockets } = asker.host;
  const addresses = sockets.addressesOf(name);
  if (addresses.length === 0) noteUnknownName(asker, name);
  return addresses.filter((address) => !sockets.hasVanished(address));
}

/** A name without a domain was meant for a machine, so it is a mistake in the scenario or the program. */
function noteUnknownName({ host, loop }: Pick<Asker, 'host'> & Partial<Asker>, given: string): void {
  const name = given.toLowerCase().replace(/\.$/, '');
  for (const inspector of host.run.inspectors) inspector.unreached?.(host.id, { host: name });
  if (!/^([\w-]+\.)+[a-z][\w-]*$/.test(name)) return;
  const refusal = {
    capability: `the outside host ${name}`,
    instead: `point the program at a machine, or add the mock "outside: { host: ${name} }" to the machines, with a "port" if it is not a standard HTTP or mail port`,
  };
  const task = loop?.tasks.current.task;
  host.run.missingFeatures.note({ kind: 'host', name, host: host.id, refusal, signs: [name], task });
}

export function noteRefusedConnection({ host, loop }: Asker, { address, port }: Endpoint): void {
  for (const inspector of host.run.inspectors) inspector.unreached?.(host.id, { port });
  if (address !== '127.0.0.1' || !mailPorts.includes(port)) return;
  const refusal = {
    capability: `a mail server at localhost:${port}`,
    instead: `add a mock to the machines: mail: { smtp: ${port} }`,
  };
  const signs = [`${address}:${port}`, `::1:${port}`];
  const { task } = loop.tasks.current;
  host.run.missingFeatures.note({ kind: 'mail', name: String(port), host: host.id, refusal, signs, task });
}
