/**
 * `skerry/web` is for tests of web services.
 *
 * - To make given requests collide, use {@link collide}.
 * - To write a scenario with the keys of `model: self` in TypeScript, use {@link defineScenario}.
 *
 * @module skerry/web
 */

export { type CollideOptions, type Collision, collide, type TestRequest } from './collide.ts';
export { defineScenario, type WebScenarioFile } from './define-scenario.ts';
