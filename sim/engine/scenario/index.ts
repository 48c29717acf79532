/** Scenarios as data, and how files write them. */

export { editDistance, hintFor, listed, nearest } from '../../check/names/nearest.ts';
export { type FaultPage, faultKinds, faultPages } from './faults/kinds.ts';
export { type System, systemOf } from './machines/system.ts';
export { isModulePath } from './module-path.ts';
export {
  type Parsed,
  type Programs,
  parseDraft,
  parseScenario,
  programsOf,
  readScenario,
} from './notation/parse.ts';
export { editorJsonSchema, scenarioJsonSchema, type WrittenScenario } from './notation/schema.ts';
export { formatDuration, parseDuration, parseOdds } from './notation/units.ts';
export { targetsAbout } from './notation/values.ts';
export { formatScenario, writeScenario } from './notation/write.ts';
export {
  formatProblem,
  type Problem,
  type ProblemDetails,
} from './problem.ts';
export type {
  AtLeast,
  Expectation,
  Scenario,
  ScriptedOperation,
} from './scenario.ts';
