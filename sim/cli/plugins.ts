/** What plug-ins add to the command line. */

import type { FallbackModel } from '../init/cluster/scenario-text.ts';
import * as registered from '../plugins.ts';
import type { Loaded } from '../sweep/load/load.ts';
import type { CommandContext, CommandTable, OptionSpec, ParsedArgs } from './command.ts';
import type { ExitCode } from './exit.ts';

export interface CommandPlugin {
  readonly commands: CommandTable;
  /** Further options of `skerry run`. */
  readonly runOptions: Readonly<Record<string, OptionSpec>>;
  /** Applies those options to the scenarios. */
  adjust(scenarios: readonly Loaded[], given: ParsedArgs): Promise<readonly Loaded[]>;
  /** What it adds to the help of `skerry init`. */
  readonly initHelp: {
    readonly examples: readonly (readonly [command: string, about: string])[];
    readonly details: string;
  };
  /** What `skerry init` offers for a cluster that fits none of the workloads. */
  readonly fallbackModel: FallbackModel;
  /** Writes a scenario for a project that is no cluster. Resolves with undefined if it finds nothing that it knows. */
  init(request: InitRequest, context: CommandContext): Promise<ExitCode | undefined>;
}

/** What the user has asked `skerry init` for. */
export type InitRequest = { readonly budgetMs: number | undefined } & (
  | { readonly of: 'command'; readonly command: string }
  /** `folder` is already the working directory, and `file` may not exist yet. */
  | { readonly of: 'scenario'; readonly folder: string; readonly file: string }
  /** The path is that of a program, or else the name of a new protocol. */
  | { readonly of: 'project'; readonly path: string | undefined }
);

export const commandPlugins = Object.values<CommandPlugin>(registered);
