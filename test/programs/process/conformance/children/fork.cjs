const { exec, fork, spawn } = require('node:child_process');
const { once } = require('node:events');

async function parent() {
  const child = fork(__filename, ['child'], { env: { COLOUR: 'red' }, serialization: 'advanced' });
  child.send(new Set([1]));
  const [{ ppid, ...reply }] = await once(child, 'message');
  console.log(reply, ppid === process.pid, child.pid !== process.pid);
  process.kill(child.pid, 'SIGUSR2');
  console.log((await once(child, 'message'))[0]);
  child.disconnect();
  console.log(await once(child, 'exit'));

  const echo = spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout); process.exitCode = 3']);
  let bytes = 0;
  echo.stdout.on('data', (chunk) => (bytes += chunk.length));
  echo.stdin.end('x'.repeat(1_000_000));
  console.log(await once(echo, 'close'), bytes);

  for (const waits of [false, true]) {
    const victim = fork(__filename, ['child']);
    if (waits && victim.send('hello')) await once(victim, 'message');
    victim.kill();
    console.log(await once(victim, 'close'));
  }
  exec(`${process.execPath} -p "1 + 1"`, (error, output) => console.log(error, output.trim()));
}

if (process.argv[2] === 'child') {
  process.on('message', (got) => process.send({ got, colour: process.env.COLOUR, ppid: process.ppid }));
  process.on('SIGUSR2', () => process.send('signalled'));
} else parent();
