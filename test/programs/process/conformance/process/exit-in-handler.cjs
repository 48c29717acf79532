process.on('uncaughtException', (error) => {
  console.log(error.message);
  process.nextTick(() => console.log('never'));
  process.exit(3);
});
process.on('exit', (code) => {
  process.stdout.write(`exit ${code} without a line break`);
  process.exitCode = 260;
});
setTimeout(() => {
  throw new Error('thrown');
});
