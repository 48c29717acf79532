/** The module `tls` of a simulated process: Node's own, with the real OpenSSL, on simulated sockets. */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import { derive, type LibraryPart } from '../node-library.ts';
import { createAuthorities } from './authorities.ts';
import { judge } from './certificates.ts';
import { TlsLink } from './tls-link.ts';

export function tlsPart(system: SocketProcess): LibraryPart {
  return {
    copies: /^(tls|_tls_\w+|internal\/(tls\/.*|js_stream_socket))$/,
    modules: {
      'internal/options': (below) => {
        // Only this function is copied, because it reads the environment. Copies of the others would read the command
        // line again.
        const { getAllowUnauthorized } = system.library.evaluate('internal/options');
        return derive(below(), { getAllowUnauthorized });
      },
      'internal/errors': (below) => repeatableErrors(below()),
    },
    bindings: {
      crypto: (below) => derive(below(), createAuthorities(system.library)),
      tls_wrap: (below) => derive(below(), createWrap(system)),
    },
  };
}

/** The messages of OpenSSL start with the address of the real thread. */
const withoutThread = (text: string): string => text.replace(/\b[0-9A-F]{16}(?=:error:)/g, '0'.repeat(16));

/** A failed write has such a message as its detail. */
function repeatableErrors(errors: Untyped): object {
  const ErrnoException = new Proxy(errors.ErrnoException, {
    construct: (Real, [status, syscall, detail]) =>
      new Real(status, syscall, detail && withoutThread(detail)),
  });
  return derive(errors, { ErrnoException });
}

function createWrap(system: SocketProcess): object {
  const Native = nodeInternals().binding('tls_wrap').TLSWrap;
  const links = new WeakMap<object, TlsLink>();

  /** Node's JavaScript adds methods to this class, so each process has its own. Instances are made by `wrap`. */
  class TLSWrap extends Native {
    receive(bytes: Buffer): void {
      links.get(this)!.receive(bytes);
    }

    set onerror(listener: (error: Error) => void) {
      const value = (error: Error) => {
        Object.assign(error, {
          message: withoutThread(error.message),
          stack: withoutThread(error.stack ?? ''),
        });
        listener.call(this, error);
      };
      Object.defineProperty(this, 'onerror', { value, writable: true, configurable: true });
    }

    enableSessionCallbacks(): void {
      super.enableSessionCallbacks();
      if (this.onclienthello !== undefined) links.get(this)!.questions.add('onclienthello');
    }

    /** The program has looked for a session. Later releases of Node 26 call `clientHelloDone` instead. */
    endParser(): void {
      (super.clientHelloDone ?? super.endParser).call(this);
      links.get(this)!.release();
    }

    clientHelloDone(): void {
      this.endParser();
    }

    enableCertCb(): void {
      links.get(this)!.questions.add('oncertcb');
    }

    /** The program has chosen a certificate, or none. */
    certCbDone(): void {
      [this.chosenContext, this.sni_context] = [this.sni_context, undefined];
      if (this.chosenContext instanceof nodeInternals().binding('crypto').SecureContext) {
        this.setKeyCert(this.chosenContext);
      } else if (this.chosenContext !== undefined) {
        this.onerror(new TypeError('Invalid SNI context'));
        return;
      }
      links.get(this)!.release();
    }

    verifyError(): Error | null | undefined {
      return judge({
        peer: this.getPeerCertificate(true),
        found: super.verifyError(),
        trusted: (this.chosenContext ?? this._secureContext.context)?.trusted ?? [],
        nowMs: system.loop.clock.now(),
        startMs: system.host.run.startUs / 1000,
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
