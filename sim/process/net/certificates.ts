/** Judges certificates as OpenSSL does, by the clock of a simulated machine (RFC 5280 §6.1, without name constraints and revocation). */
import { X509Certificate } from 'node:crypto';

/** What is known of a chain of certificates, whatever the time. */
interface Judged {
  /** The certificate of the peer itself, in the format of `getPeerCertificate`. */
  readonly peer: object;
  /** Why no trusted authority vouches for it. */
  readonly problem: Problem | undefined;
  /** When all of them are valid, in milliseconds since 1970. */
  readonly fromMs: number;
  readonly toMs: number;
}

const problems = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'self-signed certificate in certificate chain',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'unable to verify the first certificate',
  UNABLE_TO_GET_ISSUER_CERT: 'unable to get issuer certificate',
  CERT_NOT_YET_VALID: 'certificate is not yet valid',
  CERT_HAS_EXPIRED: 'certificate has expired',
} as const;
type Problem = keyof typeof problems;

/** Simulated time starts here. Certificates may be newer than that, and count as issued at this time. */
const startMs = Date.UTC(2026, 0, 1);

/** Reading a certificate takes longer than everything else in a connection, and the same ones occur in all runs. */
const known = new Map<string, Judged>();
const knownMax = 1000;

/**
 * @param chain certificates in PEM format: that of the peer, and those of the authorities in between
 * @param trusted the certificates of trusted authorities, in PEM format
 * @returns the certificate of the peer, and an error if it is not trusted at this time
 * @throws Error something is no certificate
 */
export function judge(chain: string, trusted: string, nowMs: number): { peer: object; error?: Error } {
  const key = `${chain}\n\n${trusted}`;
  let judged = known.get(key);
  if (judged === undefined) {
    if (known.size === knownMax) known.clear();
    judged = judgeAnew(parseCertificates(chain), parseCertificates(trusted));
    known.set(key, judged);
  }
  const { peer, problem, fromMs, toMs } = judged;
  const code = nowMs > toMs ? 'CERT_HAS_EXPIRED' : nowMs < fromMs ? 'CERT_NOT_YET_VALID' : problem;
  return code === undefined ? { peer } : { peer, error: Object.assign(new Error(problems[code]), { code }) };
}

function parseCertificates(pem: string): X509Certificate[] {
  const found = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  // Without one, Node finds the words for what is wrong.
  return (found.length === 0 && pem !== '' ? [pem] : found).map((one) => new X509Certificate(one));
}

function judgeAnew(chain: readonly X509Certificate[], trusted: readonly X509Certificate[]): Judged {
  const path = [chain[0]!];
  const problem = extend(path, chain, trusted);
  return {
    peer: chain[0]!.toLegacyObject(),
    problem,
    fromMs: Math.min(startMs, Math.max(...path.map(({ validFrom }) => Date.parse(validFrom)))),
    toMs: Math.min(...path.map(({ validTo }) => Date.parse(validTo))),
  };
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
      (one) => !path.includes(one) && last.checkIssued(one) && last.verify(one.publicKey),
    );
    if (issuer === undefined)
      return path.length === 1 ? 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' : 'UNABLE_TO_GET_ISSUER_CERT';
    path.push(issuer);
  }
}
