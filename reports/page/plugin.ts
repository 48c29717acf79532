/** What a plug-in can add to the page. The build hands the `pagePlugin` of its `page/index.tsx` to `showPage`. */

import { type ComponentChildren, createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { PluginData } from '../../sim/engine/index.ts';
import type { PluginWords } from '../words/plugin.ts';

export { CommandLine } from './text.tsx';

export interface PagePlugin extends PluginWords {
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

export const PagePlugins = createContext<readonly PagePlugin[]>([]);

export const usePlugins = (): readonly PagePlugin[] => useContext(PagePlugins);
