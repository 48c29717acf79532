// A descriptor refers to a file, not to its name; a closed handle refers to nothing.
const fs = require('node:fs');

async function main() {
  const fd = fs.openSync('first', 'w+');
  fs.writevSync(fd, [Buffer.from('ab'), Buffer.from('cd')]);
  fs.renameSync('first', 'second');
  console.log(fs.fstatSync(fd).ino === fs.statSync('second').ino);
  fs.unlinkSync('second');
  fs.writeSync(fd, 'e');
  const parts = [Buffer.alloc(2), Buffer.alloc(3)];
  console.log(fs.readvSync(fd, parts, 0), parts.join(), fs.fstatSync(fd).nlink);
  fs.closeSync(fd);

  const closed = await fs.promises.open('closed', 'w');
  await closed.close();
  const other = await fs.promises.open('other', 'w+', 0o600);
  console.log(await closed.write('x').catch(({ code }) => code), closed.fd);
  await other.writeFile('one\ntwo\n');
  await other.utimes(5, 7.5);
  const { mode, size, mtimeNs } = await other.stat({ bigint: true });
  console.log(mode.toString(8), size, mtimeNs);
  for await (const line of other.readLines({ start: 0 })) console.log(line);
  console.log(await (await fs.openAsBlob('other')).text(), fs.statfsSync('.').bavail > 0);
}

main();
