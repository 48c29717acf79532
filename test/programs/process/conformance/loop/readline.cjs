const { createInterface, emitKeypressEvents } = require('node:readline');
const { PassThrough } = require('node:stream');

// A lone escape character is only a key once no sequence has followed for a while.
const keys = new PassThrough();
emitKeypressEvents(keys, { escapeCodeTimeout: 10 });
keys.on('keypress', (_, { name }) => console.log(name)).write('\x1b');

const input = new PassThrough();
createInterface({ input }).on('line', (line) => console.log([line]));
input.write('one\r');
setTimeout(() => input.end('\ntwo\n'), 120);
