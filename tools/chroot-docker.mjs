/**
 * Carries out container/Dockerfile where there is no Docker engine. It needs root, and debootstrap unless ROOT has a Debian system already.
 *
 *   node tools/chroot-docker.mjs ROOT build CONTEXT
 *   node tools/chroot-docker.mjs ROOT run PROJECT VOLUME [COMMAND…]
 *
 * In place of the images that it names, ROOT gets a minimal Debian with its own compilers and Python, and the running Node with its npm.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

const [folder, action, ...args] = process.argv.slice(2);
const root = resolve(folder);
const imageFile = join(root, 'image.json');
const certificates = '/etc/host-certificates.crt';

if (action === 'build') build(args[0]);
else run(...args);

function build(context) {
  const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  const image = { env: { PATH, HOME: '/root', NODE_EXTRA_CA_CERTS: certificates }, WORKDIR: '/' };
  const text = readFileSync(join(context, 'Dockerfile'), 'utf8').replaceAll('\\\n', '');
  for (const [, name, value] of text.matchAll(/^([A-Z]+) (.*)/gm)) {
    const words = value.split(' ');
    if (name === 'FROM') createBase(image, /-(\w+)$/.exec(value)[1]);
    else if (name === 'RUN') enter(image, ['sh', '-c', value]);
    else if (value.startsWith('--from=')) continue;
    else if (name === 'COPY') cpSync(join(context, words[0]), join(root, words[1]));
    else if (name === 'ENV')
      Object.assign(image.env, Object.fromEntries(words.map((word) => word.split('='))));
    else if (['VOLUME', 'WORKDIR', 'ENTRYPOINT', 'CMD'].includes(name)) image[name] = value;
    else throw new Error(`${name} is not implemented`);
  }
  writeFileSync(imageFile, JSON.stringify(image));
}

function createBase(image, release) {
  if (!existsSync(join(root, 'etc/debian_version')))
    execFileSync('debootstrap', ['--variant=minbase', release, root], { stdio: 'inherit' });
  const copy = (from, to) => cpSync(realpathSync(from), join(root, to), { recursive: true });
  copy(process.execPath, '/usr/local/bin/node');
  const npm = realpathSync(execFileSync('which', ['npm'], { encoding: 'utf8' }).trim());
  if (!existsSync(join(root, '/usr/local/lib/node_modules/npm')))
    copy(dirname(dirname(npm)), '/usr/local/lib/node_modules/npm');
  copy('/etc/hosts', '/etc/hosts');
  copy('/etc/ssl/certs/ca-certificates.crt', certificates);
  // As in Docker's images, installing a server must not start it.
  writeFileSync(join(root, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  for (const name of ['npm', 'npx'])
    enter(image, ['ln', '-sf', `../lib/node_modules/npm/bin/${name}-cli.js`, `/usr/local/bin/${name}`]);
  const tools = 'gcc g++ libc6-dev make python3 git ca-certificates';
  enter(image, ['sh', '-c', `apt-get update && apt-get install -y --no-install-recommends ${tools}`]);
  // The Dockerfile adds this account, which an earlier build has left behind.
  enter(image, ['sh', '-c', '! id node >/dev/null 2>&1 || userdel node']);
}

function run(project, volume, ...command) {
  const image = JSON.parse(readFileSync(imageFile, 'utf8'));
  mkdirSync(volume, { recursive: true });
  const words = [...JSON.parse(image.ENTRYPOINT), ...(command.length > 0 ? command : JSON.parse(image.CMD))];
  enter(image, words, [project, image.WORKDIR, volume, image.VOLUME]);
}

/**
 * Runs a command in the root, and exits if it fails. Its mounts and processes end with it.
 * @param mounts sources and targets, in turn
 */
function enter({ env, WORKDIR }, command, mounts = []) {
  const script = `while [ "$1" != -- ]; do mount --rbind "$1" "$0$2"; shift 2; done; shift
    mount -t proc proc "$0/proc"; chroot "$0" "$@"`;
  const inside = [root, '/dev', '/dev', ...mounts, '--', 'env', '-C', WORKDIR, ...command];
  const { status } = spawnSync(
    'unshare',
    ['--mount', '--pid', '--kill-child', 'sh', '-ec', script, ...inside],
    {
      env,
      stdio: 'inherit',
    },
  );
  if (status !== 0) process.exit(status ?? 1);
}
