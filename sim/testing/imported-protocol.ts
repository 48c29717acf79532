/**
 * A protocol that a test has imported shares the variables of its module among all machines and seeds, and they survive every crash.
 * So its module is loaded again for each incarnation, as if the test had named it.
 */
import { fileURLToPath } from 'node:url';
import type { Protocol } from '../engine/index.ts';
import { validateModule } from '../engine/scenario/catalogue/validation.ts';
import { packageRoot } from '../platform/installation.ts';
import { loadModule } from '../sandbox/modules/modules.ts';
import { originOf } from '../sandbox/modules/origin.ts';
import { SourceFiles } from '../sandbox/modules/sources.ts';
import { names } from '../sandbox/modules/syntax.ts';
import { loadCatalogue } from '../sweep/load/catalogue.ts';
import { perIncarnation } from '../sweep/load/incarnations.ts';

const ofSkerry = ['dist/', 'protocols/', 'scenarios/'].map((folder) =>
  fileURLToPath(new URL(folder, packageRoot)),
);
const known = new WeakMap<Protocol, Promise<Protocol | undefined>>();

/** The same protocol without shared variables; undefined if no module can be found that exports it. */
export function withOwnVariables(protocol: Protocol): Promise<Protocol | undefined> {
  // A module that only the test runner can load counts as not found.
  if (!known.has(protocol))
    known.set(
      protocol,
      reloaded(protocol).catch(() => undefined),
    );
  return known.get(protocol)!;
}

async function reloaded(protocol: Protocol): Promise<Protocol | undefined> {
  // An invalid protocol is left unchanged, and is reported later.
  if (validateModule({ protocols: [protocol] }) !== undefined) return protocol;
  const { catalogue } = await loadCatalogue({});
  if (catalogue.protocols.get(protocol.name) === protocol) return protocol;
  const witnesses = [
    ...Object.values(protocol.roles).map(({ program }) => program),
    ...Object.values(protocol.clients),
  ];
  const origin = witnesses.map((witness) => witness && originOf(protocol, witness)).find(Boolean);
  if (origin === undefined) return undefined;
  const { file, variable } = origin;
  // skerry's own protocols keep no state in their modules.
  if (ofSkerry.some((folder) => file.startsWith(folder))) return protocol;
  // Loading a test would run it again.
  if (/\.(test|spec)\.\w+$/.test(file) || file === process.argv[1]) return undefined;
  // Test runners rename the variable of a default export.
  const local = /^__.*default/.test(variable) ? names.default : variable;
  const [name] =
    new SourceFiles().get(file).interface?.exports.find(([, binding]) => binding === local) ?? [];
  if (name === undefined) return undefined;
  const { instance } = await loadModule(file);
  const loaded = { exports: { protocol }, instance: () => ({ protocol: instance!()[name] }) };
  return perIncarnation(loaded).protocol as Protocol;
}

const warned = new WeakSet<Protocol>();

/** For a protocol that has passed although machines were killed, and whose variables are shared. */
export function warnOfSharedVariables(protocol: Protocol): void {
  if (warned.has(protocol)) return;
  warned.add(protocol);
  console.warn(
    `skerry: the protocol "${protocol.name}" was passed as a value, so variables outside its programs have survived every crash. ` +
      "To reset them on a crash, export the protocol from its own module and pass the path: protocol: './my-protocol.ts'",
  );
}
