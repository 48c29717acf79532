const crypto = require('node:crypto');
const { promisify } = require('node:util');

const hex = (bytes) => Buffer.from(bytes).toString('hex');
(async () => {
  // A result that is remembered must not be the one that the program has changed.
  crypto.pbkdf2Sync('secret', 'salt', 100, 8, 'sha256').fill(0);
  console.log(hex(await promisify(crypto.pbkdf2)('secret', 'salt', 100, 8, 'sha256')));
  console.log(hex(await promisify(crypto.pbkdf2)('secre', 'tsalt', 100, 8, 'sha256')));
  console.log(hex(await promisify(crypto.scrypt)('secret', 'salt', 8, { N: 16 })));
  console.log(hex(await promisify(crypto.hkdf)('sha256', 'secret', 'salt', 'info', 8)));
  await promisify(crypto.scrypt)('secret', 'salt', 8, { N: 3 }).catch((error) => console.log(error.code));
  const filled = await promisify(crypto.randomFill)(new Uint32Array(6), 1, 4);
  console.log(
    filled[0],
    filled[5],
    filled.some(Boolean),
    new Set([crypto.randomUUID(), crypto.randomUUID()]).size,
  );
  crypto.randomBytes(4, (error, bytes) => console.log('callback', error, bytes.length));
  Promise.resolve().then(() => console.log('microtask'));
})();
