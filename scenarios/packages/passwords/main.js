// Hashes a password with three native addons, and with a package whose addon is optional.
import { hash, verify } from '@node-rs/argon2';
import argon2 from 'argon2';
import bcrypt from 'bcrypt';
import { isNativeAccelerationEnabled } from 'msgpackr';

const withBcrypt = await bcrypt.hash('secret', 4);
console.log(await bcrypt.compare('secret', withBcrypt), bcrypt.compareSync('wrong', withBcrypt));
const withArgon2 = await argon2.hash('secret', { memoryCost: 1024, timeCost: 2 });
console.log(await argon2.verify(withArgon2, 'secret'), await argon2.verify(withArgon2, 'wrong'));
console.log(isNativeAccelerationEnabled);
console.log(withBcrypt, withArgon2);
const withRust = await hash('secret', { memoryCost: 1024 });
console.log(await verify(withRust, 'secret'), await verify(withRust, 'wrong'), withRust);
