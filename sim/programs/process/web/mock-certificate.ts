/** The certificates with which mocks answer under the names of outside hosts (RFC 5280 §4.1). Only simulated programs trust them. */
import { createPrivateKey, createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto';
import { encode, encodeInteger, tags } from '../crypto/der.ts';

/** Marks the certificate of a mock. */
export const mockSerialNumber = '736B65727279206D6F636B';

const [oidTag, textTag, timeTag, setTag, dnsNameTag, versionTag, extensionsTag] = [
  6, 12, 24, 0x31, 0x82, 0xa0, 0xa3,
];
const addressTag = 0x87;
const oid = (hex: string): Buffer => encode(oidTag, Buffer.from(hex, 'hex'));
const sequence = (...parts: Uint8Array[]): Buffer => encode(tags.sequence, ...parts);

/**
 * A key and a certificate in PEM format. They are always the same, because Ed25519 signs without randomness.
 * @param certified a key to certify in place of the one that signs
 */
export function mockCredentials(
  names: readonly string[],
  certified?: KeyObject,
): { readonly key: string; readonly cert: string } {
  const [ed25519, commonName, alternativeNames] = [sequence(oid('2b6570')), oid('550403'), oid('551d11')];
  const secret = encode(tags.octets, encode(tags.octets, Buffer.alloc(32)));
  const key = createPrivateKey({
    key: sequence(encodeInteger(0n), ed25519, secret),
    format: 'der',
    type: 'pkcs8',
  });
  const subject = sequence(encode(setTag, sequence(commonName, encode(textTag, Buffer.from('skerry mock')))));
  const dnsNames = sequence(
    ...names.map((name) => encode(dnsNameTag, Buffer.from(name))),
    encode(addressTag, Buffer.of(127, 0, 0, 1)),
  );
  const content = sequence(
    encode(versionTag, encodeInteger(2n)),
    encodeInteger(BigInt(`0x${mockSerialNumber}`)),
    ed25519,
    subject,
    sequence(...['19490101000000Z', '99991231235959Z'].map((time) => encode(timeTag, Buffer.from(time)))),
    subject,
    createPublicKey(certified ?? key).export({ format: 'der', type: 'spki' }),
    encode(extensionsTag, sequence(sequence(alternativeNames, encode(tags.octets, dnsNames)))),
  );
  const signed = sequence(content, ed25519, encode(tags.bits, Buffer.of(0), sign(null, content, key)));
  return {
    key: String(key.export({ format: 'pem', type: 'pkcs8' })),
    cert: String(new X509Certificate(signed)),
  };
}
