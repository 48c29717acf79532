/** The file system of simulated processes, compared with the real one. */
import realFs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { Choices, type RandomStream } from '../../../sim/engine/kernel/choices.ts';
import { StoredFiles } from '../../../sim/engine/world/disk/disk.ts';
import type { ProcessHost } from '../../../sim/engine/world/programs/process-host.ts';
import { addFiles, type FileUser } from '../../../sim/programs/process/files/fs.ts';
import { EventLoop } from '../../../sim/programs/process/loop/event-loop.ts';
import { NodeLibrary } from '../../../sim/programs/process/node-library.ts';
import { type LooseHost, run, type Setting, seconds, worldOf } from '../../engine/world/fixture.ts';

type Fs = typeof realFs;
type Steps = Readonly<Record<string, (fs: Fs, at: (name: string) => string) => unknown>>;

function fsOf(host: LooseHost): Fs {
  const library = new NodeLibrary({ process });
  const loop = new EventLoop(host as unknown as ProcessHost, library);
  const user = { library, loop, process, outputs: {} } as unknown as FileUser;
  addFiles(user, host as unknown as ProcessHost, { find: () => undefined, noteRead() {} });
  return library.require('fs');
}

/** What a task on a simulated machine returns or throws. */
async function simulated(task: (fs: Fs) => unknown, disk: Setting['disk'] = {}): Promise<unknown> {
  let outcome: unknown = 'unfinished';
  const world = worldOf({
    disk,
    servers: {
      n1: async (host) => {
        try {
          outcome = await task(fsOf(host));
        } catch (error) {
          outcome = error;
        }
      },
    },
  });
  await run(world);
  return outcome;
}

/** What each step returned or threw. */
async function resultsOf(steps: Steps, fs: Fs, root: string): Promise<Record<string, unknown>> {
  const results: Record<string, unknown> = {};
  const at = (name: string) => join(root, name);
  for (const [name, step] of Object.entries(steps)) {
    try {
      const result = await step(fs, at);
      results[name] = typeof result === 'string' ? result.replace(root, '') : result;
    } catch (error) {
      const { code, errno, syscall, message } = error as NodeJS.ErrnoException;
      results[name] = { code, errno, syscall, message: message.replaceAll(root, '') };
    }
  }
  return results;
}

const steps: Steps = {
  mkdir: (fs, at) => fs.mkdirSync(at('a')),
  'mkdir again': (fs, at) => fs.mkdirSync(at('a')),
  'mkdir without a parent': (fs, at) => fs.promises.mkdir(at('b/c')),
  'mkdir recursive': (fs, at) => fs.mkdirSync(at('b/c/d'), { recursive: true }),
  'mkdir recursive again': (fs, at) => fs.promises.mkdir(at('b/c/d'), { recursive: true }),
  write: (fs, at) => fs.writeFileSync(at('a/x'), 'hello'),
  'mkdir below a file': (fs, at) => fs.mkdirSync(at('a/x/y')),
  read: (fs, at) => fs.readFileSync(at('a/x'), 'utf8'),
  'read bytes': (fs, at) => [...fs.readFileSync(at('a/x'))],
  'read nothing': (fs, at) => fs.promises.readFile(at('a/none')),
  'read a folder': (fs, at) => fs.readFileSync(at('a')),
  'write to a folder': (fs, at) => fs.writeFileSync(at('a'), ''),
  'write exclusively': (fs, at) => fs.writeFileSync(at('a/x'), '', { flag: 'wx' }),
  append: async (fs, at) => {
    await fs.promises.appendFile(at('a/x'), ' world');
    return promisify(fs.readFile)(at('a/x'), 'utf8');
  },
  'a callback': (fs, at) =>
    new Promise((resolve, reject) => {
      fs.readdir(at('.'), (error, names) => (error ? reject(error) : resolve(names)));
    }),
  'open files': (fs, at) => {
    const fd = fs.openSync(at('a/y'), 'w+');
    fs.writeSync(fd, 'abcdef');
    fs.writeSync(fd, Buffer.from('XYZ'), 1, 2, 2);
    fs.renameSync(at('a/y'), at('a/z'));
    fs.writeSync(fd, '!');
    fs.fsyncSync(fd);
    const buffer = Buffer.alloc(8);
    const count = fs.readSync(fd, buffer, 0, 8, 0);
    fs.ftruncateSync(fd, 3);
    fs.closeSync(fd);
    return [count, buffer.toString(), fs.readFileSync(at('a/z'), 'utf8')];
  },
  'a closed file': (fs) => fs.writeSync(999_999, 'x'),
  'a handle': async (fs, at) => {
    const file = await fs.promises.open(at('a/h'), 'a+');
    await file.write('one');
    await file.appendFile('two');
    await file.sync();
    const { size } = await file.stat();
    const { bytesRead } = await file.read(Buffer.alloc(10), 0, 10, 0);
    await file.close();
    return [size, bytesRead];
  },
  'rename a folder': (fs, at) => fs.renameSync(at('b'), at('e')),
  'rename into itself': (fs, at) => fs.renameSync(at('e'), at('e/f')),
  'rename nothing': (fs, at) => fs.renameSync(at('b'), at('f')),
  'rename over a file': (fs, at) => {
    fs.writeFileSync(at('a/new'), 'new');
    fs.renameSync(at('a/new'), at('a/x'));
    return fs.readFileSync(at('a/x'), 'latin1');
  },
  'list all': (fs, at) => (fs.readdirSync(at('.'), { recursive: true }) as string[]).sort(),
  types: (fs, at) =>
    fs.readdirSync(at('.'), { withFileTypes: true }).map((entry) => [entry.name, entry.isDirectory()]),
  'rmdir of a full folder': (fs, at) => fs.rmdirSync(at('a')),
  'rmdir of a file': (fs, at) => fs.rmdirSync(at('a/x')),
  'rm of a missing file': (fs, at) => fs.rmSync(at('nothing')),
  'rm by force': (fs, at) => fs.rmSync(at('nothing'), { force: true }),
  exists: (fs, at) => [fs.existsSync(at('a')), fs.existsSync(at('q'))],
  access: (fs, at) => promisify(fs.access)(at('q')),
  stat: (fs, at) => fs.statSync(at('q')),
  'stat without an error': (fs, at) => fs.statSync(at('q'), { throwIfNoEntry: false }),
  times: (fs, at) => {
    fs.utimesSync(at('a'), 5, new Date(7000));
    const { mtime, mtimeMs } = fs.statSync(at('a'));
    return [mtime.toISOString(), mtimeMs];
  },
  copy: (fs, at) => {
    fs.copyFileSync(at('a/x'), at('copy'));
    return fs.readFileSync(at('copy'), { encoding: 'hex' });
  },
  'copy exclusively': (fs, at) =>
    fs.promises.copyFile(at('a/x'), at('copy'), fs.constants.COPYFILE_EXCL).catch(({ code }) => code),
  truncate: async (fs, at) => {
    await fs.promises.truncate(at('copy'), 1);
    return fs.statSync(at('copy')).size;
  },
  streams: async (fs, at) => {
    const output = fs.createWriteStream(at('stream'), { flags: 'wx' });
    for (let part = 0; part < 20; part++) output.write(`${part},`.repeat(5000));
    await new Promise((resolve) => output.end(resolve));
    let length = 0;
    for await (const chunk of fs.createReadStream(at('stream'), 'utf8')) length += chunk.length;
    return length;
  },
  'a stream of nothing': async (fs, at) => {
    for await (const _ of fs.createReadStream(at('none'))) throw new Error('there is something');
  },
  rm: async (fs, at) => {
    await fs.promises.rm(at('a'), { recursive: true });
    return fs.readdirSync(at('.'));
  },
  'no path': (fs) => fs.readFileSync(null as never),
};

test('does what the real one does', async () => {
  const folder = realFs.mkdtempSync(join(tmpdir(), 'skerry-files-'));
  try {
    const expected = await resultsOf(steps, realFs, folder);
    const found = await simulated((fs) => {
      fs.mkdirSync('/tmp/root');
      return resultsOf(steps, fs, '/tmp/root');
    });
    expect(found).toEqual(expected);
  } finally {
    realFs.rmSync(folder, { recursive: true });
  }
});

/** Random calls on a few names, so that they often concern the same file. */
function randomSteps(random: RandomStream): Steps {
  const below = (limit: number) => random.below(limit);
  const names = () => Array.from({ length: 1 + below(3) }, () => 'abc'[below(3)]).join('/');
  const all = Array.from({ length: 150 }, (_, index): [string, Steps[string]] => {
    const [name, other, length] = [names(), names(), below(30)];
    const flag = ['w', 'wx', 'a', 'r+', 'ax'][below(5)]!;
    const isThorough = below(2) === 1;
    const calls: readonly Steps[string][] = [
      (fs, at) => fs.mkdirSync(at(name)),
      (fs, at) => fs.mkdirSync(at(name), { recursive: true }) !== undefined,
      (fs, at) => fs.writeFileSync(at(name), 'x'.repeat(length), { flag }),
      (fs, at) => fs.renameSync(at(name), at(other)),
      // The texts of its errors depend on the version of Node.
      (fs, at) =>
        fs.promises
          .rm(at(name), { recursive: isThorough, force: length > 15 })
          .catch(({ code }: NodeJS.ErrnoException) => code),
      (fs, at) => fs.rmdirSync(at(name)),
      (fs, at) => fs.unlinkSync(at(name)),
      (fs, at) => fs.readFileSync(at(name), 'utf8'),
      (fs, at) => fs.readdirSync(at(name)).sort(),
      (fs, at) => fs.truncateSync(at(name), length),
      (fs, at) => fs.existsSync(at(name)),
      (fs, at) => fs.linkSync(at(name), at(other)),
      (fs, at) => fs.symlinkSync(isThorough ? at(name) : name, at(other)),
      (fs, at) => fs.realpathSync.native(at(name)),
      (fs, at) => fs.lstatSync(at(name)).mode,
      (fs, at) => fs.statSync(at(name)).isFile() && fs.statSync(at(name)).nlink,
      (fs, at) => fs.copyFileSync(at(name), at(other), fs.constants.COPYFILE_EXCL),
    ];
    return [`${index}: ${name} ${other} ${flag}`, calls[below(calls.length)]!];
  });
  return Object.fromEntries(all);
}

test('a file cannot replace the folder that contains it', async () => {
  const code = await simulated(async (fs) => {
    const folder = fs.mkdtempSync('/tmp/x');
    fs.writeFileSync(`${folder}/file`, '');
    return fs.promises.rename(`${folder}/file`, folder).catch((error: NodeJS.ErrnoException) => error.code);
  });
  expect(code).toBe('ENOTEMPTY');
});

test('does what the real one does with random calls', async () => {
  for (let seed = 0; seed < 30; seed += 1) {
    const steps = randomSteps(new Choices(`${seed}`).stream('calls'));
    const folder = realFs.mkdtempSync(join(tmpdir(), 'skerry-files-'));
    const expected = await resultsOf(steps, realFs, folder);
    realFs.rmSync(folder, { recursive: true });
    expect(await simulated((fs) => resultsOf(steps, fs, fs.mkdtempSync('/tmp/x')))).toEqual(expected);
  }
});

describe('a crash', () => {
  /** What a file contains after a power loss that takes all it can. */
  async function leftOf(write: (fs: Fs) => unknown): Promise<unknown> {
    let left: unknown;
    const world = worldOf({
      servers: {
        n1: async (host) => {
          const fs = fsOf(host);
          if (left === undefined) {
            left = 'nothing';
            await write(fs);
          } else left = fs.existsSync('/data/x') ? fs.readFileSync('/data/x', 'utf8') : 'nothing';
        },
      },
    });
    world.at(1 * seconds, () => {
      world.machine('n1').kill('lose-all');
      world.machine('n1').boot();
    });
    await run(world);
    return left;
  }

  test('takes what was not synced', async () => {
    const write = (fs: Fs) => {
      fs.mkdirSync('/data');
      fs.writeFileSync('/data/x', 'old', { flush: true });
      fs.writeFileSync('/data/x', 'new');
    };
    expect(await leftOf(write)).toBe('old');
    expect(await leftOf((fs) => fs.mkdirSync('/data'))).toBe('nothing');
  });

  const { O_CREAT, O_DSYNC, O_WRONLY } = realFs.constants;
  test.each(['as', O_CREAT | O_WRONLY | O_DSYNC])(
    'leaves what was written with the flags %s',
    async (flags) => {
      const write = async (fs: Fs) => {
        fs.mkdirSync('/data');
        const file = await fs.promises.open('/data/x', flags);
        await file.write('one');
        fs.writeSync(file.fd, 'two');
      };
      expect(await leftOf(write)).toBe('onetwo');
    },
  );

  test('leaves what was synced through a descriptor of a renamed file', async () => {
    const write = (fs: Fs) => {
      fs.mkdirSync('/new');
      const fd = fs.openSync('/new/y', 'w');
      fs.renameSync('/new/y', '/new/x');
      fs.renameSync('/new', '/data');
      fs.writeSync(fd, 'kept');
      fs.fsyncSync(fd);
    };
    expect(await leftOf(write)).toBe('kept');
  });

  test('takes a rename or a link until its folder is synced', async () => {
    for (const name of ['renameSync', 'linkSync'] as const) {
      const write = (syncs: boolean) => (fs: Fs) => {
        fs.mkdirSync('/data');
        fs.writeFileSync('/data/new', 'kept', { flush: true });
        fs[name]('/data/new', '/data/x');
        if (syncs) fs.fsyncSync(fs.openSync('/data', 'r'));
      };
      expect([await leftOf(write(false)), await leftOf(write(true))]).toEqual(['nothing', 'kept']);
    }
  });

  test('says which names it has taken', () => {
    const files = new StoredFiles();
    files.create('new');
    files.beginSyncNames()();
    files.rename('new', 'x');
    files.losePower(() => 0, 'lose-all');
    expect(files.namesLost).toEqual([{ kind: 'rename', name: 'new', to: 'x' }]);
  });
});

test('a full disk is an error that the program can handle', async () => {
  const error = await simulated((fs) => fs.writeFileSync('/x', 'too long'), { capacityBytes: 3 });
  expect(error).toMatchObject({ code: 'ENOSPC', syscall: 'write' });
});
