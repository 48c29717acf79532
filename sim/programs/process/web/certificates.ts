/** Judges certificates by the clock of a simulated machine. OpenSSL judges everything else, but it reads the real clock. */

import { X509Certificate } from 'node:crypto';
import { mockSerialNumber } from './mock-certificate.ts';

// Captured at load, because guards replace it during a run.
const { parse } = Date;

const problems = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'self-signed certificate in certificate chain',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'unable to verify the first certificate',
  UNABLE_TO_GET_ISSUER_CERT: 'unable to get issuer certificate',
  CERT_NOT_YET_VALID: 'certificate is not yet valid',
  CERT_HAS_EXPIRED: 'certificate has expired',
} as const;
type Problem = keyof typeof problems;

/** What `getPeerCertificate(true)` returns. The last of a chain may be its own issuer. */
interface Certificate {
  readonly raw?: Uint8Array;
  readonly serialNumber?: string;
  readonly valid_from: string;
  readonly valid_to: string;
  readonly issuerCertificate?: Certificate;
}

interface Evidence {
  readonly peer: Certificate | null | undefined;
  /** The problem that OpenSSL has found, if any. */
  readonly found: NodeJS.ErrnoException | null | undefined;
  /** The certificates of trusted authorities, in PEM format. */
  readonly trusted: readonly string[];
  readonly nowMs: number;
  /** When the run has begun. Certificates may be newer than that, and count as issued at this time. */
  readonly startMs: number;
}

/** Returns why the peer is not trusted at this time, if it is not. */
export function judge({ peer, found, trusted, nowMs, startMs }: Evidence): Error | null | undefined {
  if (peer?.serialNumber === mockSerialNumber) return null;
  const chain: Certificate[] = [];
  for (let link = peer; link?.raw !== undefined && !chain.includes(link); link = link.issuerCertificate)
    chain.push(link);
  if (chain.some(({ valid_to }) => nowMs > parse(valid_to))) return errorOf('CERT_HAS_EXPIRED');
  if (chain.some(({ valid_from }) => nowMs < Math.min(startMs, parse(valid_from))))
    return errorOf('CERT_NOT_YET_VALID');
  if (!/_(HAS_EXPIRED|NOT_YET_VALID)$/.test(found?.code ?? '')) return found;
  // A session that is resumed has no certificates.
  if (chain.length === 0) return null;
  // OpenSSL reports only the last problem that it finds, so that of the real clock may hide another.
  const certificates = chain.map(({ raw }) => new X509Certificate(raw!));
  const problem = extend([certificates[0]!], certificates, trusted.flatMap(parseCertificates));
  return problem === undefined ? null : errorOf(problem);
}

const errorOf = (code: Problem): Error => Object.assign(new Error(problems[code]), { code });

function parseCertificates(pem: string): X509Certificate[] {
  const found = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return found.map((encoded) => new X509Certificate(encoded));
}

/** Adds the issuer of each certificate up to one that issued itself. Returns why the last one is not trusted. */
function extend(
  path: X509Certificate[],
  chain: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): Problem | undefined {
  for (;;) {
    const last = path.at(-1)!;
    if (last.checkIssued(last)) {
      if (trusted.some(({ fingerprint256 }) => fingerprint256 === last.fingerprint256)) return undefined;
      return path.length === 1 ? 'DEPTH_ZERO_SELF_SIGNED_CERT' : 'SELF_SIGNED_CERT_IN_CHAIN';
    }
    const issuer = [...trusted, ...chain].find(
      (candidate) =>
        !path.includes(candidate) && last.checkIssued(candidate) && last.verify(candidate.publicKey),
    );
    if (issuer === undefined)
      return path.length === 1 ? 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' : 'UNABLE_TO_GET_ISSUER_CERT';
    path.push(issuer);
  }
}
