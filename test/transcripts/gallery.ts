/**
 * The gallery in `reports/gallery.txt`: the headline of one failure of each known-bad protocol. The tests of the zoo have those runs
 * anyway, so each of them checks its own entry. `npm run pins` writes them.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

const file = new URL('./reports/gallery.txt', import.meta.url);

/** Compares a headline with its entry, as long as the run is still the one that the entry shows. */
export function expectInGallery(name: string, fingerprint: string, headline: string): void {
  const entries = readFileSync(file, 'utf8')
    .trim()
    .split('\n\n')
    .filter((entry) => entry !== '');
  const [title, isOwn] = [`${name}, run ${fingerprint}`, (entry: string) => entry.startsWith(`${name}, `)];
  const actual = `${title}\n${headline}`;
  if (process.env.UPDATE_TRANSCRIPTS === '1') {
    writeFileSync(file, `${[...entries.filter((entry) => !isOwn(entry)), actual].sort().join('\n\n')}\n`);
    return;
  }
  const recorded = entries.find(isOwn);
  expect(recorded, 'the gallery lacks this protocol; run npm run pins').toBeDefined();
  if (recorded!.startsWith(title))
    expect(actual, 'if the change is intended, run npm run pins').toBe(recorded);
  else console.warn(`${name} has another run now than in the gallery; npm run pins`);
}
