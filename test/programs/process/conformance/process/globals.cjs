console.log(typeof localStorage, typeof ErrorEvent, typeof QuotaExceededError);
sessionStorage.setItem('key', 1);
console.log(sessionStorage.key(0), sessionStorage.getItem('key'), sessionStorage instanceof Storage);

const { Now, Instant } = Temporal;
console.log(Math.abs(Now.instant().epochMilliseconds - Date.now()) < 60_000, Now.timeZoneId());
process.env.TZ = 'Asia/Tokyo';
console.log(Now.timeZoneId(), Now.zonedDateTimeISO().offset, Now.zonedDateTimeISO('Asia/Dubai').offset);
console.log(
  new Instant(0n).toLocaleString(),
  require('node:fs').statSync('.').mtimeInstant instanceof Instant,
);

const emptyModule = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0);
WebAssembly.instantiateStreaming(
  new Response(emptyModule, { headers: { 'content-type': 'application/wasm' } }),
).then((result) => console.log(Object.keys(result)));
