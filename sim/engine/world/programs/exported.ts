/** The functions that the main modules of programs export, for workloads that call them. */
import type { Host, HostId } from '../../../../protocols/host.ts';

/** A process that takes calls: its main module has been loaded, or it has printed that it is ready. */
export interface Exporter {
  /** False once the process has ended. */
  readonly isRunning: boolean;
  /** Whether its function `acquire` undertakes to tell a holder that has lost its lock. */
  readonly reportsLoss: boolean;
  /** Undefined unless the module, or the object that is its default export, has such a function. */
  find(name: string): ((...args: unknown[]) => unknown) | undefined;
  /**
   * The position of the `AbortSignal` among the arguments of a function, or infinity for the last one. Undefined if it takes none.
   * @param owner the object whose method it is, unless the function is exported
   */
  signalPlaceOf(name: string, owner?: object): number | undefined;
  /** What the module, or the object that is its default export, has under a name. */
  exported(name: string): unknown;
  /**
   * Runs a task as a callback of the process, and settles like its result in a later turn of the caller. No network lies in between.
   * Rejects if the process ends first.
   */
  run<T>(caller: Host<never>, task: () => T | Promise<T>): Promise<T>;
  /** For such tasks: resolves after this time, by the clock of the process. */
  sleep(ms: number): Promise<void>;
}

export class ExportedFunctions {
  /** Whether the workload calls functions. Only then are processes listed here, and kept alive for their callers. */
  areCalled = false;
  /** The latest process of each machine. */
  readonly byMachine = new Map<HostId, Exporter>();
  /** Set if checks judge the sessions of clients. It returns the only machine on which a client, given by its index, calls a function. */
  homeOf: ((client: number, name: string) => HostId | undefined) | undefined;
  /** Set if the functions are not those of programs. It says that all of these names are missing. */
  lackOf: ((names: readonly string[]) => { readonly message: string; readonly hint: string }) | undefined;
  /** The machines of clients that have started the program of `workload.run`. */
  readonly clients = new Set<HostId>();
  /** Set once the program of a client has broken down. `text` completes a sentence whose subject is that program. */
  breakdown: { readonly host: HostId; readonly text: string } | undefined;

  /** The clients whose latest program takes no calls yet. */
  get unreadyClients(): HostId[] {
    return [...this.clients].filter((id) => !this.byMachine.has(id));
  }
}
