/** The options of `serve`, `drive` and `state` that protect connections. */
import { createSecureContext } from 'node:tls';
import { secretLengthMin } from '../../../protocols/node/handshake.ts';
import type { TlsOptions } from '../../../protocols/node-host.ts';
import { readText } from '../../platform/text.ts';
import { fileTrouble, UsageError } from '../../platform/usage-error.ts';
import type { Command, ParsedArgs } from '../command.ts';

export const securityOptions: Command['options'] = {
  'secret-file': {
    group: 'Security',
    value: 'FILE',
    about: 'A file with a secret that all servers and clients share. Default: the variable SKERRY_SECRET',
    example: 'secret.txt',
  },
  'tls-ca': {
    group: 'Security',
    value: 'FILE',
    about: 'Encrypt connections, and trust certificates that this authority has signed (PEM)',
    example: 'ca.pem',
  },
  'tls-cert': {
    group: 'Security',
    value: 'FILE',
    about: 'The certificate to present (PEM)',
    example: 'n1.pem',
  },
  'tls-key': {
    group: 'Security',
    value: 'FILE',
    about: 'The private key of that certificate (PEM)',
    example: 'n1.key',
  },
};

export interface Security {
  readonly secret?: string;
  readonly tls?: TlsOptions;
}

/** @throws UsageError a file cannot be read, or does not contain what it should */
export async function loadSecurity(given: ParsedArgs): Promise<Security> {
  const [ca, cert, key] = await Promise.all(
    ['tls-ca', 'tls-cert', 'tls-key'].map((name) => contentOf(given, name)),
  );
  const secret = (await contentOf(given, 'secret-file'))?.trim() ?? process.env.SKERRY_SECRET;
  if (secret !== undefined && secret.length < secretLengthMin) {
    throw new UsageError(
      `the secret has ${secret.length} characters; it needs at least ${secretLengthMin}`,
      'To make one: openssl rand -base64 32 > secret.txt',
    );
  }
  if ((cert === undefined) !== (key === undefined)) {
    throw new UsageError('--tls-cert and --tls-key must be used together', 'Pass both options, or neither.');
  }
  const tls = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  const hasTls = Object.keys(tls).length > 0;
  if (hasTls) assertUsable(tls);
  return { ...(secret && { secret }), ...(hasTls && { tls }) };
}

async function contentOf(given: ParsedArgs, name: string): Promise<string | undefined> {
  const file = given.text(name);
  if (file === undefined) return undefined;
  return await readText(file).catch((error: unknown) => {
    throw new UsageError(`--${name}: ${file} cannot be read: ${fileTrouble(error)}`);
  });
}

function assertUsable(tls: TlsOptions): void {
  try {
    createSecureContext(tls);
  } catch (error) {
    throw new UsageError(
      `the TLS files cannot be used: ${(error as Error).message}`,
      'Certificates and keys must be in PEM format, and the key must belong to the certificate.',
    );
  }
}
