/** Which commands run on a simulated Linux, from which folder, and what they can read. */
import { chmodSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { withRunPath } from '../../../sim/engine/scenario/machines/command.ts';
import { imageFor } from '../../../sim/programs/linux/command/image.ts';
import { linuxLaunchOf, requireLinux } from '../../../sim/programs/linux/command/launch.ts';
import { Mentions } from '../../../sim/programs/linux/command/search.ts';
import { temporaryFolder } from './executables.ts';

const elf = '\x7fELF';

/** A folder with these files, all of which are executable. Its `tools/bin` comes first in PATH. */
function folderWith(files: Readonly<Record<string, string>>): string {
  const root = temporaryFolder();
  for (const [name, text] of Object.entries({
    'tools/bin/stored': elf,
    'project/skerry.yaml': '',
    ...files,
  })) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
    chmodSync(join(root, name), 0o755);
  }
  vi.stubEnv('PATH', `${root}/tools/bin:${root}/unrelated/bin`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return root;
}

const files = {
  'project/build/server': elf,
  'project/node.py': 'print(1)',
  'project/start.sh': '# not node\nstored --id 1 &\nwait',
  'project/mixed.sh': 'stored &\nnode a.js',
};

describe.skipIf(process.platform === 'win32')('a command', () => {
  test.each([
    ['./build/server', './build/server'],
    ['./build/server --peer http://n2/./', './build/server --peer http://n2/./'],
    ['node.py', 'python3 ./node.py'],
    ['start.sh', 'sh ./start.sh'],
    ['stored', 'stored'],
    ['stored --id 1', 'stored --id 1'],
    ['cargo run --bin node', 'cargo run --bin node'],
    ['echo starting node 1; stored --role node', 'echo starting node 1; stored --role node'],
    ['stored \\\n--id 1', 'stored  --id 1'],
  ])('%s runs the same wherever its scenario is', (run, command) => {
    const root = folderWith(files);
    const expected = { command, folder: join(root, 'project') };
    expect(linuxLaunchOf(run, join(root, 'project'))).toEqual(expected);
    expect(
      linuxLaunchOf(
        withRunPath(run, (path) => join('../project', path)),
        join(root, 'tools'),
      ),
    ).toEqual(expected);
  });

  test.each([
    'missing --id 1',
    './missing',
    './stored',
    './build/stored',
    'formatter --x',
    'sh strat.sh',
    'stored && ./sever',
    'sh mixed.sh',
    'stored & node a.js',
    'stored && go run .',
  ])('%s is left to the other kinds of programs', (run) => {
    expect(linuxLaunchOf(run, join(folderWith(files), 'project'))).toBeUndefined();
  });

  function imageOf(root: string, command: string) {
    const folder = join(root, 'project');
    return imageFor({ folder, mentions: new Mentions(command, folder), env: {}, binaries: [] });
  }

  test('only gets those folders of PATH that supply one of its programs', () => {
    const root = folderWith({ ...files, 'unrelated/bin/other': elf });
    const { searchPath, software } = imageOf(root, 'sh start.sh');
    expect(searchPath.split(':').filter((folder) => folder.startsWith(root))).toEqual([`${root}/tools/bin`]);
    expect(software.realPathOf(`${root}/tools/lib/libstored.so`)).toBeDefined();
    expect(software.realPathOf(`${root}/unrelated/bin/other`)).toBeUndefined();
  });

  test('can read the interpreter behind a virtual environment', () => {
    const root = folderWith({
      'python/bin/python3': elf,
      'project/.venv/pyvenv.cfg': '',
      'project/.venv/bin/pip': '',
    });
    symlinkSync(`${root}/python/bin/python3`, `${root}/project/.venv/bin/python`);
    const { software } = imageOf(root, '.venv/bin/pip');
    expect(software.realPathOf('/app/.venv/pyvenv.cfg')).toBe(`${root}/project/.venv/pyvenv.cfg`);
    expect(software.realPathOf(`${root}/python/lib`)).toBeDefined();
  });

  test('that reaches above its folder starts below /app', () => {
    expect(imageOf(folderWith(files), '../tools/bin/stored').cwd).toBe('/app/project');
  });
});

test.each([
  ['darwin', 'arm64'],
  ['linux', 'arm64'],
  ['win32', 'x64'],
] as const)('executables are refused on %s for %s', (platform, arch) => {
  expect(() => requireLinux('./server', { platform, arch })).toThrow(
    `needs Linux on x86-64, and this is ${platform} on ${arch}`,
  );
});
