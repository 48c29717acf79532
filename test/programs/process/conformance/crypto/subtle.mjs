const { subtle } = crypto;
const data = new TextEncoder().encode('message');
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const rsa = { modulusLength: 1024, publicExponent: Uint8Array.of(1, 0, 1), hash: 'SHA-256' };

console.log(hex(await subtle.digest('SHA-256', data)));
const password = await subtle.importKey('raw', data, 'PBKDF2', false, ['deriveBits']);
console.log(
  hex(await subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt: data, iterations: 9 }, password, 64)),
);

for (const algorithm of [
  { name: 'HMAC', hash: 'SHA-256' },
  { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
  { name: 'RSA-PSS', saltLength: 32, ...rsa },
  { name: 'Ed25519' },
]) {
  const key = await subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const { privateKey = key, publicKey = key } = key;
  const signature = await subtle.sign(algorithm, privateKey, data);
  const { kty } = await subtle.exportKey('jwk', privateKey);
  console.log(
    kty,
    publicKey instanceof CryptoKey,
    publicKey.usages,
    await subtle.verify(algorithm, publicKey, signature, data),
  );
}
for (const algorithm of [
  { name: 'AES-GCM', length: 128, iv: crypto.getRandomValues(new Uint8Array(12)) },
  { name: 'RSA-OAEP', label: data, ...rsa },
]) {
  const key = await subtle.generateKey(algorithm, false, ['encrypt', 'decrypt']);
  const { privateKey = key, publicKey = key } = key;
  console.log(
    hex(await subtle.decrypt(algorithm, privateKey, await subtle.encrypt(algorithm, publicKey, data))),
  );
  await subtle.decrypt(algorithm, privateKey, new Uint8Array(128)).catch((error) => console.log(error.name));
}
