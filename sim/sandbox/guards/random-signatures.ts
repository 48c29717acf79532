/** Tells the signatures for which OpenSSL draws random numbers from those that follow from the key and the data. */
import { constants, createPrivateKey, KeyObject, type webcrypto } from 'node:crypto';
import { types } from 'node:util';

function typeOf(key: unknown): string | undefined {
  const inner = (key as { key?: unknown }).key ?? key;
  if (types.isKeyObject(inner)) return inner.asymmetricKeyType;
  if (types.isCryptoKey(inner)) return KeyObject.from(inner as webcrypto.CryptoKey).asymmetricKeyType;
  return createPrivateKey(key as string).asymmetricKeyType;
}

/** @param key in any form that `crypto.sign` takes. An invalid one gives false, so that Node throws its own error */
export function signsRandomly(key: unknown): boolean {
  try {
    const type = typeOf(key);
    if (type === 'rsa') return (key as { padding?: number }).padding === constants.RSA_PKCS1_PSS_PADDING;
    return type !== undefined && type !== 'ed25519' && type !== 'ed448';
  } catch {
    return false;
  }
}
