/** Asks the local server of `skerry play` for runs, which it simulates only as far as they are needed. */
import type { PageSetup } from '../cluster/setup.ts';
import type { PageRun } from '../data.ts';
import type { Simulation, WantedRun } from '../simulation.ts';
import type { LiveReply, LiveRequest, RecordMark } from './messages.ts';

type Known = { readonly runId: string } & Required<
  Pick<NonNullable<PageRun['run']>, 'trace' | 'states' | 'sketches'>
>;

const gone = 'skerry play has ended. Start it again, and open the address that it prints';

export class ServerSimulation implements Simulation {
  readonly #setups: readonly PageSetup[];
  #known: Known | undefined;

  constructor(setups: readonly PageSetup[]) {
    this.#setups = setups;
  }

  async run({
    setup,
    actions,
    untilUs = Number.MAX_SAFE_INTEGER,
    signal,
    onProgress,
  }: WantedRun): Promise<PageRun> {
    const known = this.#known;
    const request: LiveRequest = {
      ...{ setup: Math.max(0, this.#setups.indexOf(setup)), actions, untilUs },
      known: known && markOf(known),
    };
    for await (const reply of repliesTo(request, signal)) {
      if ('error' in reply) throw new Error(reply.error);
      if ('run' in reply) return this.#completed(reply.run, reply.from, known);
      onProgress?.(reply.reachedUs);
    }
    throw new Error(gone);
  }

  #completed(page: PageRun, { runId }: RecordMark, before: Known | undefined): PageRun {
    const run = page.run!;
    const earlier = before?.runId === runId ? before : { trace: [], states: [], sketches: [] };
    const lists = {
      trace: [...earlier.trace, ...run.trace],
      states: [...earlier.states, ...run.states],
      sketches: [...earlier.sketches, ...(run.sketches ?? [])],
    };
    this.#known = { runId, ...lists };
    return { ...page, run: { ...run, ...lists } };
  }
}

const markOf = ({ runId, trace, states, sketches }: Known): RecordMark => ({
  ...{ runId, trace: trace.length },
  ...{ states: states.length, sketches: sketches.length },
});

async function* repliesTo(request: LiveRequest, signal?: AbortSignal): AsyncGenerator<LiveReply> {
  const lost = (): never => {
    throw new Error(gone);
  };
  const headers = { 'content-type': 'application/json' };
  const response = await fetch('run', {
    method: 'POST',
    headers,
    body: JSON.stringify(request),
    signal,
  }).catch(lost);
  if (!response.ok) throw new Error(await response.text());
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  for (let begun = ''; ;) {
    const { value } = await reader.read().catch(lost);
    if (value === undefined) return;
    const lines = value.split('\n');
    lines[0] = begun + lines[0];
    begun = lines.pop()!;
    for (const line of lines) yield JSON.parse(line);
  }
}
