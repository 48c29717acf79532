// Copies, lists and removes a tree with links.
const fs = require('node:fs');

async function main() {
  fs.mkdirSync('from/below', { recursive: true });
  fs.writeFileSync('from/below/file', 'text', { mode: 0o640 });
  fs.linkSync('from/below/file', 'from/hard');
  fs.symlinkSync('below/file', 'from/soft');
  fs.cpSync('from', 'sync', { recursive: true, verbatimSymlinks: true });
  fs.cpSync('from/hard', 'sync/hard');
  await fs.promises.cp('from', 'async', { recursive: true, dereference: true });
  for (const folder of ['from', 'sync', 'async']) {
    const entries = [];
    for await (const entry of await fs.promises.opendir(folder))
      entries.push(`${entry.name} ${entry.isSymbolicLink()}`);
    const { nlink, mode } = fs.statSync(`${folder}/hard`);
    console.log(entries.sort().join(), nlink, mode.toString(8), fs.readFileSync(`${folder}/soft`, 'utf8'));
  }
  for (const dest of ['from/below/inside', 'sync/hard']) {
    try {
      fs.cpSync('from', dest, { recursive: true });
    } catch (error) {
      console.log(error.code);
    }
  }
  fs.rmSync('sync', { recursive: true });
  console.log(fs.existsSync('sync'), fs.readlinkSync('from/soft'));
}

main();
