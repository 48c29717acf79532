const spin = (read, amount) => {
  const end = read() + amount;
  while (read() < end);
};
let isDue = false;
setTimeout(() => {
  isDue = true;
}, 50);
(function poll() {
  if (!isDue) return setImmediate(poll);
  const start = Date.now();
  setTimeout(() => console.log('the timer is late:', Date.now() - start >= 28), 1);
  setImmediate(() => console.log('immediate'));
  spin(Date.now, 10);
  spin(() => performance.now(), 10);
  spin(process.hrtime.bigint, 10_000_000n);
  console.log('waited');
})();
