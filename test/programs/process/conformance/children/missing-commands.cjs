const { exec, execFile, execSync, spawn, spawnSync } = require('node:child_process');
const { promisify } = require('node:util');

const { error, status, stdout } = spawnSync('no-such-command', ['a']);
console.log(error.message, error.spawnargs, status, !stdout);
console.log(execSync('no-such-command 2>/dev/null || true; false && other; true', { encoding: 'utf8' }));

async function main() {
  await promisify(exec)('A=1 "no-such-command" a').catch(({ code, stderr }) =>
    console.log(code, /not found/.test(stderr)),
  );
  await promisify(execFile)('no-such-command').catch(({ message }) => console.log(message));
  for (const command of ['no-such-command', 'false']) {
    const child = spawn(command);
    for (const event of ['spawn', 'error', 'exit'])
      child.on(event, () => console.log(event, typeof child.pid));
    console.log(await new Promise((resolve) => child.on('close', resolve)));
  }
}
void main();
