/** Keys that make way for new ones, so that lists and logs stay short. */
import { integer } from '../../protocols/options.ts';
import type { GeneratorContext } from '../../sim/engine/index.ts';
import { keyName } from '../../sim/engine/scenario/catalogue/key-writes.ts';

export const writesMax = (value: number, what: string) =>
  integer(value, `${what} is replaced with a new one after this many writes. Use 0 to disable this.`, {
    min: 0,
  });

interface Place {
  readonly key: string;
  writes: number;
}

const createState = () => ({ places: [] as Place[], named: 0 });

/** Returns the keys that all clients of a run use at the moment. Each has a place, which passes to a new key after `limit` writes. */
export function changingKeys({ keys, shared }: Pick<GeneratorContext, 'keys' | 'shared'>, limit: number) {
  const state = shared(createState);
  const { places } = state;
  const next = (): Place => ({ key: keyName(state.named++), writes: 0 });
  while (places.length < keys.length) places.push(next());
  return {
    current: (): string[] => places.map(({ key }) => key),
    toRead: (at: number): string => places[at]!.key,
    toWrite(at: number): string {
      const place = places[at]!;
      place.writes += 1;
      if (place.writes === limit) places[at] = next();
      return place.key;
    },
  };
}
