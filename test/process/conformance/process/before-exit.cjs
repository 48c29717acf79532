let rounds = 0;
process.on('beforeExit', (code) => {
  console.log('beforeExit', code);
  process.exitCode = String(++rounds);
  if (rounds < 3) setImmediate(() => console.log('more'));
  else process.nextTick(() => console.log('a tick does not count'));
});
process.on('exit', (code) => console.log('exit', code));
