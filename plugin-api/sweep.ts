/** What plug-ins may import of the loading of scenarios, sweeps and findings. */

export { basesOf, mergePatch } from '../sim/sweep/extends.ts';
export { AcceptedFindings } from '../sim/sweep/findings/accepted-findings.ts';
export { type FindingsPlugin, findingsPlugins } from '../sim/sweep/findings/plugin.ts';
export type { GuidePlugin } from '../sim/sweep/findings/sources.ts';
export type { FindingSubject } from '../sim/sweep/findings/subject.ts';
export type { ScenarioFile } from '../sim/sweep/load/define-scenario.ts';
export { readDraft, withBases, writtenBases } from '../sim/sweep/load/drafts.ts';
export { engineOverride } from '../sim/sweep/load/engine-override.ts';
export { type Loaded, loadScenario } from '../sim/sweep/load/load.ts';
export { imageOf, planDatabases } from '../sim/sweep/load/migrations/preparation.ts';
export type { LoadablePlugin } from '../sim/sweep/load/plugins.ts';
export { defaultScenario, learntFileOf } from '../sim/sweep/load/scenario-files.ts';
export { overrunReason } from '../sim/sweep/runner/aborted.ts';
export { type SweepPlugin, sweepPlugins } from '../sim/sweep/runner/plugin.ts';
