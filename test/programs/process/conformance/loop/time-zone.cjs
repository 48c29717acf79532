const fs = require('node:fs');

const texts = [
  '2026-03-29T02:30',
  '2026-10-25 02:30',
  '2026-07-01',
  '1 July 2026 8:00 pm',
  'July 1 2026 10:00 -0300',
];
for (const zone of [undefined, 'Europe/Berlin', 'America/St_Johns']) {
  if (zone !== undefined) process.env.TZ = zone;
  const date = new Date(2026, 0, 31, 23, 45);
  console.log(date, String(date), date.getTimezoneOffset(), date.getDay(), date.getHours());
  console.log(
    date.setMonth(6, 4),
    date.toLocaleString(),
    date.toDateString(),
    new Date(Number.NaN).getHours(),
  );
  console.log(texts.map((text) => new Date(text).toISOString()).join(), Date.parse(String(date)));
  console.log(new Intl.DateTimeFormat().resolvedOptions().timeZone, (1234.5).toLocaleString());
  console.log(new Intl.DateTimeFormat('de', { timeZone: 'Asia/Tokyo', timeStyle: 'short' }).format(date));
  fs.writeFileSync('file', '');
  fs.utimesSync('file', 0, 0);
  console.log(fs.statSync('file').mtime.getHours());
}
console.log(new Intl.DateTimeFormat('en', { year: 'numeric' }).format() === String(new Date().getFullYear()));
