/** What a plug-in can add to the page. The build makes the page call `addViews` of its `page/index.tsx` first. */

import type { ComponentChildren } from 'preact';
import type { PluginData } from '../../sim/engine/index.ts';

export { CommandLine } from './text.tsx';

export interface PagePlugin {
  /** The sections for `RequestTable.comparison`: above the requests, and below their code. */
  comparisonViews(comparison: PluginData): {
    readonly above?: ComponentChildren;
    readonly below?: ComponentChildren;
  };
  /** The sections for `PageSweep.details`: above the findings, below their advice, and after what was covered. */
  sweepViews(details: PluginData): {
    readonly above?: ComponentChildren;
    readonly below?: ComponentChildren;
    readonly last?: ComponentChildren;
  };
}

/** A plug-in adds itself when it is loaded. */
export const pagePlugins: PagePlugin[] = [];
