import { findSourceMap } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { registerSourceMap } from '../../../sim/sandbox/modules/source-maps.ts';
import { inProject } from '../../init/projects.ts';

const map = { version: 3, sources: ['../../src/api.ts'], names: [], mappings: 'AAAA' };

test.each([
  ['a plain map', map],
  ['a map with sections', { version: 3, sources: [], sections: [{ offset: { line: 0, column: 0 }, map }] }],
])('the sources of %s are found from its own folder', (_, content) => {
  const { sourceMapsEnabled } = process;
  onTestFinished(() => process.setSourceMapsEnabled(sourceMapsEnabled));
  return inProject({ 'build/chunks/[a].js.map': JSON.stringify(content) }, () => {
    const file = resolve('build/chunks/[a].js');
    registerSourceMap(file, '//# sourceMappingURL=%5Ba%5D.js.map');
    expect(findSourceMap(file)!.findEntry(0, 0)).toMatchObject({
      originalSource: pathToFileURL('src/api.ts').href,
    });
  });
});
