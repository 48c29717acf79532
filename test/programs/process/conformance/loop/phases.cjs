const log = (text) => () => console.log(text);
process.nextTick(log('tick'));
queueMicrotask(log('microtask'));
setTimeout(() => {
  console.log('timer 1');
  setTimeout(log('timer of timer'), 30);
  setImmediate(() => {
    console.log('immediate 1');
    Promise.resolve().then(log('promise of immediate'));
    process.nextTick(log('tick of immediate'));
    setImmediate(log('next iteration'));
    clearImmediate(cleared);
  });
  const cleared = setImmediate(log('cleared'));
  setImmediate(log('immediate 2'));
  Promise.resolve().then(() => {
    console.log('promise of timer');
    process.nextTick(log('tick of promise'));
  });
  process.nextTick(log('tick of timer'));
}, 1);
setTimeout(log('never'), 1e6).unref();
console.log('main');
