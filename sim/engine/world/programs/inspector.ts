/** Lets a driver look inside the programs of a run. An inspector may change how they behave, so runs that are judged have none. */

/** A thread of a program, before any of its code has run. */
export interface InspectedThread {
  /** The machine of the program. */
  readonly host: string;
  readonly global: typeof globalThis;
  /** What `require` returns there for a built-in module. */
  builtin(name: string): unknown;
}

export interface ProgramInspector {
  started?(thread: InspectedThread): void;
  /** Called before a module runs, and when it has run, with its real path. */
  loading?(file: string): void;
  loaded?(file: string, exports: () => unknown): void;
  /** Called when the program of a machine looks up an unknown name, or connects to a port on which nothing listens. */
  unreached?(machine: string, address: { readonly host?: string; readonly port?: number }): void;
}
