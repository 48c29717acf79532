const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');

const codeOf = (task) => {
  try {
    return task();
  } catch (error) {
    return error.code ?? error.name;
  }
};
process.env.NUMBER = 5;
process.env.NOTHING = undefined;
console.log(
  process.env.NUMBER,
  process.env.NOTHING,
  codeOf(() => (process.env.S = Symbol())),
);
console.log(String(process), process.getBuiltinModule('node:os') === os, process.getBuiltinModule('no'));
console.log(
  codeOf(() => (process.exitCode = 1.5)),
  codeOf(() => process.kill(process.pid, 'SIGNO')),
);
fs.mkdirSync('sub');
fs.writeFileSync('.env', 'NUMBER=6\nNAME="a b" # comment');
process.loadEnvFile();
console.log(process.env.NUMBER, process.env.NAME);
process.chdir('sub');
console.log(
  path.basename(path.resolve()),
  codeOf(() => process.chdir('missing')),
);
process.umask(0o027);
console.log(process.umask(), Object.keys(process.memoryUsage()), Object.keys(process.cpuUsage()));
console.log(process.features.tls, typeof process.report.getReport().header.glibcVersionRuntime);
console.log(os.type(), Object.keys(os.cpus()[0].times), os.networkInterfaces().lo[0], os.tmpdir());
console.log(process.binding('buffer').kStringMaxLength, process.binding('uv').UV_ENOENT);
process.on('warning', ({ name }) => console.log(name));
const emitter = new (require('node:events'))().setMaxListeners(1);
emitter.on('x', codeOf).on('x', codeOf);
