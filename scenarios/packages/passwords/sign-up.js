// Prints two hashes of a password and a token for each request.
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import argon2 from 'argon2';
import bcrypt from 'bcrypt';

createServer(async (_, response) => {
  const hashes = [
    await bcrypt.hash('secret', 4),
    await argon2.hash('secret', { memoryCost: 1024, timeCost: 2 }),
  ];
  console.log(...hashes, randomBytes(16).toString('hex'));
  response.end();
}).listen(80);
