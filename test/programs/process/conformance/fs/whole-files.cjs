// What Node does natively: whole files, whole trees, and temporary files.
const fs = require('node:fs');
const { promisify } = require('node:util');

const withCallbacks = Object.fromEntries(
  ['readFile', 'writeFile', 'appendFile', 'readdir', 'cp'].map((name) => [name, promisify(fs[name])]),
);
const failure = (promise) => promise.catch(({ code, syscall }) => `${code} ${syscall}`);

async function use(api, folder) {
  fs.mkdirSync(`${folder}/below/deep`, { recursive: true });
  for (const size of [0, 3, 600_000]) {
    await api.writeFile(`${folder}/below/file`, Buffer.alloc(size, 'a'), { mode: 0o640 });
    console.log((await api.readFile(`${folder}/below/file`)).length);
  }
  await api.appendFile(`${folder}/log`, 'one');
  await api.appendFile(`${folder}/log`, 'two');
  console.log(await api.readFile(`${folder}/log`, 'utf8'), fs.statSync(`${folder}/below/file`).mode);
  console.log(await failure(api.readFile('missing')), await failure(api.readFile(folder)));
  console.log(await failure(api.writeFile(`${folder}/log`, '', { flag: 'wx' })));
  await api.cp(folder, `${folder}-copy`, { recursive: true });
  console.log((await api.readdir(`${folder}-copy`, { recursive: true })).sort());
  const entries = await api.readdir(folder, { recursive: true, withFileTypes: true });
  console.log(entries.map((entry) => `${entry.parentPath} ${entry.name} ${entry.isFile()}`).sort());
  console.log(await failure(api.readdir('missing', { recursive: true })));
}

async function main() {
  await use(fs.promises, 'promises');
  await use(withCallbacks, 'callbacks');
  fs.symlinkSync('below', 'promises/link');
  console.log(fs.readdirSync('promises', { recursive: true }).sort());
  console.log(fs.globSync?.('promises/{log,none}'));
  const controller = new AbortController();
  const stat = promisify(fs.stat)('promises', { signal: controller.signal });
  controller.abort();
  console.log(await stat.then(Boolean, ({ name }) => name));
  if (fs.mkstemp === undefined) return;
  const { path, fd } = fs.mkstempSync('temporary-');
  console.log(path.length, fs.fstatSync(fd).mode, fs.writeSync(fd, 'text'));
  const { handle } = await fs.promises.mkstemp('temporary-');
  console.log((await handle.stat()).size, await handle.close(), await failure(fs.promises.mkstemp('no/x')));
}

main();
