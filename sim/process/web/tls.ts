/** The module `tls` of a simulated process: Node's own, with the real OpenSSL, on simulated sockets. */
import type { System } from '../net/system.ts';
import { derive, type LibraryPart, nodeInternals, type Untyped } from '../node-library.ts';
import { judge } from './certificates.ts';
import { TlsLink } from './tls-link.ts';

export function tlsPart(system: System): LibraryPart {
  return {
    copies: /^(tls|_tls_\w+|internal\/(tls\/.*|js_stream_socket))$/,
    modules: { 'internal/options': (below) => derive(below(), { getAllowUnauthorized }) },
    bindings: {
      crypto: (below) => derive(below(), createAuthorities(system)),
      tls_wrap: (below) => derive(below(), createWrap(system)),
    },
  };
}

/** A process trusts none of the public authorities, and nothing that the real machine has added to them. */
function createAuthorities({ library }: System): object {
  let extra: string[] | undefined;
  let defaults: string[] | undefined;
  function getExtraCACertificates(): string[] {
    const [path, fs] = [library.process.env.NODE_EXTRA_CA_CERTS, () => library.require('fs')];
    extra ??= path !== undefined && fs().existsSync(path) ? [fs().readFileSync(path, 'utf8')] : [];
    return [...extra];
  }

  class SecureContext extends nodeInternals().binding('crypto').SecureContext {
    readonly trusted: string[] = [];

    addCACert(pem: string | ArrayBufferView): void {
      super.addCACert(pem);
      this.trusted.push(textOf(pem));
    }

    addRootCerts(): void {
      for (const pem of defaults ?? getExtraCACertificates()) this.addCACert(pem);
    }

    /** Sessions would expire by the real clock. */
    setSessionTimeout(): void {}
  }

  return {
    SecureContext,
    getExtraCACertificates,
    getSystemCACertificates: () => [],
    getUserRootCertificates: () => [...(defaults ?? [])],
    resetRootCertStore(certificates: readonly (string | ArrayBufferView)[]) {
      defaults = certificates.map(textOf);
    },
    startLoadingCertificatesOffThread() {},
  };
}

const textOf = (pem: string | ArrayBufferView): string =>
  typeof pem === 'string' ? pem : Buffer.from(pem.buffer, pem.byteOffset, pem.byteLength).toString();

function createWrap(system: System): object {
  const Native = nodeInternals().binding('tls_wrap').TLSWrap;
  const links = new WeakMap<object, TlsLink>();

  /** Node's JavaScript adds methods to this class, so each process has its own. Instances are made by `wrap`. */
  class TLSWrap extends Native {
    receive(bytes: Buffer): void {
      links.get(this)!.receive(bytes);
    }

    enableCertCb(): void {
      links.get(this)!.asksProgram = true;
    }

    /** OpenSSL finds the context that the program has chosen when it reads the hello. */
    certCbDone(): void {
      const chosen = this.sni_context;
      if (chosen === undefined || chosen instanceof nodeInternals().binding('crypto').SecureContext) {
        links.get(this)!.release();
      } else this.onerror(new TypeError('Invalid SNI context'));
    }

    verifyError(): Error | null | undefined {
      return judge({
        peer: this.getPeerCertificate(true),
        found: super.verifyError(),
        trusted: (this.sni_context ?? this._secureContext.context)?.trusted ?? [],
        nowMs: system.loop.clock.now(),
      });
    }
  }

  function wrap(...args: Untyped[]): object {
    const link = new TlsLink(system, args);
    links.set(link.tls, link);
    return Object.setPrototypeOf(link.tls, TLSWrap.prototype);
  }
  return { TLSWrap, wrap };
}
