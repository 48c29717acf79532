/** Whom a process trusts: none of the public authorities, and nothing that the real machine has added to them. */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { NodeLibrary } from '../node-library.ts';

type Pem = string | ArrayBufferView;

const pemText = (pem: Pem): string =>
  typeof pem === 'string' ? pem : Buffer.from(pem.buffer, pem.byteOffset, pem.byteLength).toString();

let Context: Untyped;

/** An open connection keeps its context from being collected. So a context must not refer to its process, not even by its class. */
const createContextClass = (): Untyped =>
  class SecureContext extends nodeInternals().binding('crypto').SecureContext {
    readonly trusted: string[] = [];
    readonly #roots: readonly string[];

    constructor(roots: readonly string[]) {
      super();
      this.#roots = roots;
    }

    addCACert(pem: Pem): void {
      super.addCACert(pem);
      this.trusted.push(pemText(pem));
    }

    addRootCerts(): void {
      for (const pem of this.#roots) this.addCACert(pem);
    }

    /** Ignores the timeout, because sessions would expire by the real clock. */
    setSessionTimeout(): void {}
  };

/** The members of the binding `crypto` that concern authorities. */
export function createAuthorities(library: NodeLibrary): object {
  let extra: string[] | undefined;
  let defaults: string[] | undefined;
  function getExtraCACertificates(): string[] {
    const [path, fs] = [library.process.env.NODE_EXTRA_CA_CERTS, () => library.require('fs')];
    extra ??= path !== undefined && fs().existsSync(path) ? [fs().readFileSync(path, 'utf8')] : [];
    return [...extra];
  }
  function SecureContext(): object {
    return new Context(defaults ?? getExtraCACertificates());
  }
  Context ??= createContextClass();
  SecureContext.prototype = Context.prototype;
  return {
    SecureContext,
    getExtraCACertificates,
    getSystemCACertificates: () => [],
    getUserRootCertificates: () => [...(defaults ?? [])],
    resetRootCertStore(certificates: readonly Pem[]) {
      defaults = [...certificates].map(pemText);
    },
    startLoadingCertificatesOffThread() {},
  };
}
