// The global variables that came with Node 25 and 26.
console.log(typeof localStorage, typeof sessionStorage, typeof Temporal);
console.log(typeof ErrorEvent, typeof QuotaExceededError);
if (typeof sessionStorage === 'object') {
  sessionStorage.setItem('key', 1);
  console.log(sessionStorage.key(0), sessionStorage.getItem('key'), sessionStorage instanceof Storage);
}
if (typeof Temporal === 'object') {
  const { Now, Instant } = Temporal;
  console.log(Math.abs(Now.instant().epochMilliseconds - Date.now()) < 60_000, Now.timeZoneId());
  process.env.TZ = 'Asia/Tokyo';
  console.log(Now.timeZoneId(), Now.zonedDateTimeISO().offset, Now.zonedDateTimeISO('Asia/Dubai').offset);
  console.log(
    new Instant(0n).toLocaleString(),
    require('node:fs').statSync('.').mtimeInstant instanceof Instant,
  );
}
