/** The entries of `machines` as plain data, and the properties of a system that follow from them. */
import type { Ratio } from '../../../../protocols/host.ts';
import { splitModulePath } from '../module-path.ts';

/** The entries by their names. */
export type Machines = Readonly<Record<string, MachineSpec>>;

export type MachineSpec = ProtocolSpec | ProgramSpec | DatabaseSpec | InfrastructureSpec;

/** The servers of a protocol. */
export interface ProtocolSpec {
  readonly kind: 'protocol';
  /** A name in the catalogue, or the path of a user's module as the file writes it. */
  readonly protocol: string;
  /** The number of machines, or the number for each role. Default: as the protocol suggests. */
  readonly count?: number | Readonly<Record<string, number>>;
  /** As the file writes them. */
  readonly options: Readonly<Record<string, number | boolean | string>>;
}

/** Machines that run an ordinary program. Its texts may have placeholders, which `copiesOf` fills in. */
export interface ProgramSpec {
  readonly kind: 'program';
  /** The path of its program, or a command, as the file writes it. */
  readonly run: string;
  /** How many machines run it. One is called like its entry, several are numbered from 1. */
  readonly count: number;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The files that replace modules, by the name of a package or the path of a file. Paths are as the file writes them. */
  readonly modules?: Readonly<Record<string, string>>;
  /** What commands print and exit with, by their first words. */
  readonly commands?: Readonly<
    Record<string, { readonly stdout: string; readonly stderr: string; readonly status: number }>
  >;
  /** Whether it uses one disk together with all other machines that say so. */
  readonly disk: 'own' | 'shared';
  /** A supervisor starts the program again this long after it ended by itself. */
  readonly restartUs?: number;
  /** Uncaught errors end the process, and violate nothing. */
  readonly mayCrash?: boolean;
  /** Whether it listens on all addresses when it asks for `127.0.0.1`. */
  readonly exposeLocalhost?: boolean | undefined;
  /** How long it may take to exit after SIGTERM. */
  readonly graceUs?: number;
  /**
   * The next version of the program, to which each machine switches after its first graceful stop.
   */
  readonly upgrade?: ProgramVariant;
  /** How a machine starts once the operator has removed it from its cluster, emptied its disk, and added it again. */
  readonly rejoin?: ProgramVariant;
}

/** Another way to start the machines of an entry. Its `args` and `env` are added to those of the entry. */
export type ProgramVariant = Partial<Pick<ProgramSpec, 'run' | 'args' | 'env'>>;

/** The keys of an entry whose values are such variants. */
export const variantKeys = ['upgrade', 'rejoin'] as const;

/** Changes each of the variants that an entry has. The result only has their keys. */
export const mapVariants = <T>(spec: ProgramSpec, change: (variant: ProgramVariant) => T) =>
  Object.fromEntries(variantKeys.flatMap((key) => (spec[key] ? [[key, change(spec[key])]] : []))) as Partial<
    Record<(typeof variantKeys)[number], T>
  >;

/** A machine that runs a real database server. */
export interface DatabaseSpec {
  readonly kind: 'service';
  readonly service: 'postgres' | 'redis';
  /** Absent for the installed server. */
  readonly engine?: 'embedded';
  /** What prepares its data, in order: the paths of files and folders, as the scenario writes them, and programs. */
  readonly init: readonly (string | InitProgram)[];
  readonly user?: string;
  readonly password?: string;
  readonly database?: string;
  /** Of Postgres: a locale of the C library, or a language tag for ICU. Absent for `C`. */
  readonly locale?: string;
  /** In the server's own notation. */
  readonly settings: Readonly<Record<string, string>>;
  /** The name of the database that it follows. */
  readonly replicaOf?: string;
  readonly failoverAfterUs?: number;
}

/** An ordinary Node program that prepares a database. */
export interface InitProgram {
  readonly run: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** A machine that skerry provides around the system under test. Only the module that brings its kind knows its other fields. */
export interface InfrastructureSpec {
  readonly kind: 'balancer' | 'mock';
  /** The odds of what the machine does wrong by itself in the safety phase. Random faults leave it alone. */
  readonly faults?: Readonly<Record<string, Ratio | undefined>>;
  readonly [field: string]: unknown;
}

/**
 * The name of the single entry that the short form `protocol: NAME` stands for. Its machines keep the names that their protocol gives them:
 * `n1`, not `locks-n1`.
 */
export const unnamed = '';

/** The entries for `protocol: NAME`. The scenario itself has the `nodes` and `options` of that entry. */
export const shortForm = (protocol: string): Machines => ({
  [unnamed]: { kind: 'protocol', protocol, options: {} },
});

/** The entries of one kind, each with its name. */
export const entriesOf = <Kind extends MachineSpec['kind']>(machines: Machines, kind: Kind) =>
  Object.entries(machines).filter(
    (entry): entry is [string, MachineSpec & { readonly kind: Kind }] => entry[1].kind === kind,
  );

/** The names of all protocols, as the scenario writes them. */
export const protocolsOf = (machines: Machines): string[] =>
  entriesOf(machines, 'protocol').map(([, { protocol }]) => protocol);

/** The entry of the protocol, if the system consists of a single one. */
export function soleProtocol(machines: Machines): ProtocolSpec | undefined {
  const [first, second] = Object.values(machines);
  return first?.kind === 'protocol' && second === undefined ? first : undefined;
}

/** `./broadcast.js#maelstrom` is a program for Maelstrom, which a protocol wraps. */
export const isMaelstromNode = (protocol: string): boolean =>
  splitModulePath(protocol).protocol === 'maelstrom';

/** Whether some machine runs a process or a server, whose timers and bytes say little about its logic, unlike those of a protocol. */
export const runsProcesses = (machines: Machines): boolean =>
  Object.values(machines).some((spec) => spec.kind !== 'protocol' || isMaelstromNode(spec.protocol));

/** The entries without the faults that they cause by themselves. Returns the same object if they cause none. */
export function withoutMachineFaults(machines: Machines): Machines {
  const faulty = Object.entries(machines).filter(
    ([, spec]) => 'faults' in spec && Object.keys(spec.faults ?? {}).length > 0,
  );
  if (faulty.length === 0) return machines;
  return {
    ...machines,
    ...Object.fromEntries(faulty.map(([name, spec]) => [name, { ...spec, faults: {} }])),
  };
}

/** What reports call a system: the name of its protocol in the short form, and otherwise `machines`. */
export const systemName = (machines: Machines): string =>
  machines[unnamed]?.kind === 'protocol' ? machines[unnamed].protocol : 'machines';
