/** One test suite for every implementation of `Host`. Protocols may rely on everything that it asserts. */
import { describe } from 'vitest';
import { callsContract } from './calls.ts';
import { clockContract } from './clock.ts';
import { deliveryContract } from './delivery.ts';
import { filesContract } from './files.ts';
import type { Lab } from './lab.ts';
import { livesContract } from './lives.ts';
import { valuesContract } from './values.ts';

/**
 * @param makeLab creates the environment of one test
 * @param makeLabWithoutDuplicates the same, for tests that expect a refusal
 */
export function hostContract(name: string, makeLab: () => Lab, makeLabWithoutDuplicates = makeLab): void {
  describe(`a host ${name}`, () => {
    describe('delivery', () => deliveryContract(makeLab));
    describe('calls', () => callsContract(makeLab, makeLabWithoutDuplicates));
    describe('values', () => valuesContract(makeLab));
    describe('clock and random numbers', () => clockContract(makeLab));
    describe('files', () => filesContract(makeLab));
    describe('boot, crash and shutdown', () => livesContract(makeLab));
  });
}
