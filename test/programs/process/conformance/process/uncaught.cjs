const fail = (message) => () => {
  throw new Error(message);
};
process.on('uncaughtException', (error, origin) => console.log(origin, error.code ?? error.message));
process.on('rejectionHandled', () => console.log('handled late'));
process.nextTick(fail('tick'));
setTimeout(() => queueMicrotask(fail('microtask')), 1);
setTimeout(fail('timer'), 1);
setTimeout(() => {
  Promise.reject(5);
  setImmediate(fail('immediate'));
  setImmediate(() => {
    process.once('unhandledRejection', (reason, promise) => {
      console.log('rejection', reason, promise === late);
      setImmediate(() => {
        late.catch(() => {});
        setImmediate(() => {
          process.removeAllListeners('uncaughtException');
          throw new Error('fatal');
        });
      });
    });
    const late = Promise.reject('late');
  });
}, 20);
process.on('exit', (code) => console.log('exit', code));
