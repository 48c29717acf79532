/** Scenarios as data, and how files write them. */

export { type FaultPage, faultKinds, faultPages } from './faults/kinds.ts';
export { editDistance, hintFor, listed, nearest } from './nearest.ts';
export {
  defineScenario,
  type Parsed,
  type Programs,
  parseDraft,
  parseScenario,
  programsOf,
  readScenario,
} from './parse.ts';
export {
  formatProblem,
  type Problem,
  type ProblemDetails,
} from './problem.ts';
export type {
  AtLeast,
  Expectation,
  Machines,
  Scenario,
  ScriptedOperation,
} from './scenario.ts';
export { machinesProtocol } from './scenario.ts';
export { editorJsonSchema, type ScenarioExtension, type ScenarioFile, scenarioJsonSchema } from './schema.ts';
export { formatDuration, parseDuration, parseOdds } from './units.ts';
export { targetsAbout } from './values.ts';
export { formatScenario, writeScenario } from './write.ts';
