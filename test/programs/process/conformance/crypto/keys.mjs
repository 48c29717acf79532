import crypto from 'node:crypto';
import { promisify } from 'node:util';

const [generate, sign, verify] = [crypto.generateKeyPair, crypto.sign, crypto.verify].map(promisify);
const data = Buffer.from('message');
const pss = { padding: crypto.constants.RSA_PKCS1_PSS_PADDING, saltLength: 20 };
const kinds = [
  ['ec', { namedCurve: 'P-256' }, 'sha512', {}],
  ['ec', { namedCurve: 'secp521r1' }, 'sha256', { dsaEncoding: 'ieee-p1363' }],
  ['dsa', { modulusLength: 1024, divisorLength: 160 }, 'sha256', {}],
  ['ed25519', {}, null, {}],
  ['rsa', { modulusLength: 1024 }, 'sha256', pss],
  ['rsa-pss', { modulusLength: 1025, hashAlgorithm: 'sha256', mgf1HashAlgorithm: 'sha1' }, 'sha256', {}],
];
for (const [type, options, hash, how] of kinds) {
  const { publicKey, privateKey } = await generate(type, options);
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' });
  const signatures = [await sign(hash, data, { key: privateKey, ...how })];
  if (hash !== null)
    signatures.push(
      crypto
        .createSign(hash)
        .update('mess')
        .update('age')
        .sign({ key, ...how }),
    );
  const results = signatures.map((signature) => verify(hash, data, { key: publicKey, ...how }, signature));
  console.log(type, publicKey.asymmetricKeyDetails, await Promise.all(results));
}

const pem = { publicKeyEncoding: { type: 'spki', format: 'pem' }, privateKeyEncoding: { format: 'jwk' } };
const rsa = crypto.generateKeyPairSync('rsa', { modulusLength: 1024, ...pem });
const oaep = { oaepHash: 'sha256', oaepLabel: data };
const secret = crypto.publicEncrypt({ key: rsa.publicKey, ...oaep }, data);
console.log(String(crypto.privateDecrypt({ key: rsa.privateKey, format: 'jwk', ...oaep }, secret)));

for (const create of [() => crypto.createECDH('secp256k1'), () => crypto.getDiffieHellman('modp14')]) {
  const [left, right] = [create(), create()];
  const keys = [left.generateKeys(), right.generateKeys()];
  console.log(left.computeSecret(keys[1]).equals(right.computeSecret(keys[0])), keys[0].equals(keys[1]));
}
for (const [type, options] of [['x25519'], ['dh', { group: 'modp14' }]]) {
  const [left, right] = [await generate(type, options), await generate(type, options)];
  console.log(crypto.diffieHellman({ privateKey: left.privateKey, publicKey: right.publicKey }).length);
}
console.log(crypto.createDiffieHellman(512).generateKeys().length > 60);
const prime = await promisify(crypto.generatePrime)(64, { safe: true, add: 12n, rem: 11n, bigint: true });
console.log(prime % 12n, prime.toString(2).length, await promisify(crypto.checkPrime)(prime >> 1n));
await generate('ec', { namedCurve: 'none' }).catch((error) => console.log(error.name));
