const alive = setInterval(() => {}, 1000);
process.once('SIGHUP', (...args) => {
  console.log(args);
  process.kill(process.pid, 'SIGWINCH');
  setImmediate(() => {
    console.log('still running', alive.hasRef());
    process.kill(process.pid);
  });
});
process.on('exit', () => console.log('never'));
console.log(process.kill(process.pid, 0), process.kill(process.pid, 'SIGHUP'));
