// How packages such as get-caller-file and depd find the file of their caller.
const { existsSync, readdirSync, readFileSync } = require('node:fs');
const { basename, dirname } = require('node:path');

function callSites() {
  const before = Error.prepareStackTrace;
  Error.prepareStackTrace = (_, sites) => sites;
  const { stack } = new Error();
  Error.prepareStackTrace = before;
  return stack;
}

const [, site] = callSites();
const file = site.getFileName();
console.log(file === __filename, site.getLineNumber(), readdirSync(dirname(file)).includes(basename(file)));
console.log(typeof new Error().stack);

// Others parse the text of the stack.
const [, named] = /\((.*):\d+:\d+\)/.exec(new Error().stack);
console.log(
  readFileSync(named, 'utf8').length,
  existsSync(`${dirname(named)}/../modules/${basename(named)}`),
);
console.log(existsSync(`${named}.absent`), require(named) === module.exports);

Error.prepareStackTrace = (error, sites) => `${error.message} in ${sites[0].getFileName() === __filename}`;
callSites();
console.log(new Error('formatted').stack);
