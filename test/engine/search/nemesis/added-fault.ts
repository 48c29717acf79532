import { onTestFinished } from 'vitest';
import { type AimedFault, aimedFaults } from '../../../../sim/engine/search/nemesis/table.ts';

/** Adds a row to the shared table for the current test. */
export function addFault(build: AimedFault['build']): void {
  const table = aimedFaults as AimedFault[];
  table.push({
    name: 'hiccup',
    needs: ['pause'],
    at: ['datagram', 'call', 'link', 'operation'],
    weight: 20,
    forUs: 1234,
    build,
  });
  onTestFinished(() => void table.pop());
}
