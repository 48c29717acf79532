/** The simulator inside the page, in a worker: runs a scenario with a seed, and answers with everything that happened. */

import { buildFinding } from '../../../sim/explain/finding.ts';
import type { Catalogue } from '../../../sim/scenario/catalogue.ts';
import { simulate } from '../../../sim/search/simulate.ts';
import { jsonFinding } from '../../json.ts';
import type { SimulationReply, SimulationRequest } from '../data.ts';
import { browserPump } from './pump.ts';

export { createCatalogue, withModule } from '../../../sim/scenario/catalogue.ts';

/** Answers requests, one after the other. */
export function serve(catalogue: Catalogue): void {
  const pump = browserPump();
  addEventListener('message', async ({ data }: MessageEvent<SimulationRequest>) => {
    // As text, because a record may contain values of the program that cannot be cloned.
    postMessage(JSON.stringify(await answer(data, catalogue, pump)));
  });
}

async function answer(
  { id, name, scenario, seed }: SimulationRequest,
  catalogue: Catalogue,
  pump: ReturnType<typeof browserPump>,
): Promise<SimulationReply> {
  try {
    const startMs = performance.now();
    const outcome = await simulate(scenario, seed, catalogue, pump, { record: 'full' });
    const wallMs = performance.now() - startMs;
    const finding = { ...buildFinding(scenario, outcome, catalogue.checks), replay: '' };
    const { verdict, reasons, availability } = outcome;
    const { run, ...facts } = jsonFinding(name, finding);
    return {
      id,
      wallMs,
      run: { ...facts, verdict, reasons, availability, ...(run && { run: { ...run, choices: {} } }) },
    };
  } catch (error) {
    return { id, error: error instanceof Error ? `${error.name}: ${error.message}` : String(error) };
  }
}
