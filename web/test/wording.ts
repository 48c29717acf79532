/** Compares the reports that the plug-in's pages quote with real ones. */

import { shape } from '../../test/reports/fences.ts';

/** Without numbers and line breaks, for sentences that a page wraps. */
export const wording = (text: string): string => shape(text.replace(/\s+/g, ' '));
