/**
 * `tls.TLSSocket` on the simulated network. Both sides exchange the messages of TLS 1.3 that programs notice, in plain text, and then
 * pass on data unchanged.
 */
import tls from 'node:tls';
import { originalOf } from '../../guards/guards.ts';
import { judge } from './certificates.ts';
import { Socket, type SocketEnvironment } from './socket.ts';

type Callback = (error?: Error | null) => void;

// Captured at load, because guards replace it during a run.
const checkServerIdentity = originalOf(tls.checkServerIdentity);

/** What TLS needs of its process besides the network. */
export interface TlsEnvironment extends SocketEnvironment {
  /** The current environment variables. */
  readonly env: () => Readonly<Record<string, string | undefined>>;
  readonly readFile: (path: string) => string;
}

/** The result of `createSecureContext`: certificates in PEM format. */
export interface SecureContext {
  /** Its own, and those of the authorities between it and a trusted one; empty if it has none. */
  readonly certificates: string;
  /** Undefined if the program names none. */
  readonly authorities: string | undefined;
}

export interface TlsOptions {
  readonly host?: string;
  readonly servername?: string;
  readonly rejectUnauthorized?: boolean;
  readonly requestCert?: boolean;
  readonly checkServerIdentity?: typeof checkServerIdentity;
  readonly ALPNProtocols?: readonly string[];
}

/** What a server decides when it knows which name the client has asked for. */
export interface Side {
  readonly options: TlsOptions;
  readonly context: SecureContext;
}

/** The first message comes from the client, the second from the server, the last from the client. */
interface Message {
  readonly servername?: string;
  readonly protocols?: readonly string[];
  readonly protocol?: string;
  readonly certificates?: string;
  readonly wantsCertificate?: boolean;
  /** The last message of a side that cannot go on: the code of the error for the other side. */
  readonly alert?: string;
}

/** The first byte of the messages of a real handshake, too (RFC 8446 §5.1). */
const handshakeByte = 22;

export class TlsSocket extends Socket {
  readonly encrypted = true;
  authorized = false;
  authorizationError: string | null = null;
  /** The name that the client has asked for. */
  servername: string | false = false;
  alpnProtocol: string | false | null = null;
  readonly #environment: TlsEnvironment;
  /** Handles the next message of the handshake; undefined afterwards. */
  #next: ((message: Message) => void) | undefined;
  #unread = Buffer.alloc(0);
  #isServer = false;
  #own = '';
  #peer: object = {};

  constructor(environment: TlsEnvironment, options: object = {}) {
    super(environment, options);
    this.#environment = environment;
    // Until a side is chosen, there is nothing to read.
    this.#next = () => {};
  }

  /** Starts the handshake of a client once it is connected. */
  greet({ options, context }: Side): void {
    const { servername, ALPNProtocols: protocols = [] } = options;
    if (servername !== undefined && servername !== '') this.servername = servername;
    this.#own = context.certificates;
    this.#next = (answer) => this.#receiveAnswer(answer, { options, context });
    const greet = () => this.#say({ ...(this.servername && { servername: this.servername }), protocols });
    if (this.pending) this.once('connect', greet);
    else greet();
  }

  #receiveAnswer(answer: Message, { options, context }: Side): void {
    if (answer.alert !== undefined) {
      this.destroy(sslError(answer.alert));
      return;
    }
    const { servername, host = 'localhost', checkServerIdentity: check = checkServerIdentity } = options;
    const error =
      this.#judge(answer.certificates!, context) ??
      check(servername || host, this.#peer as tls.PeerCertificate);
    this.authorized = error === undefined;
    if (error !== undefined) {
      this.authorizationError = (error as NodeJS.ErrnoException).code ?? error.message;
      if (this.#rejects(options)) {
        this.destroy(error);
        return;
      }
    }
    this.alpnProtocol = answer.protocol ?? false;
    this.#say(answer.wantsCertificate === true ? { certificates: this.#own } : {});
    this.#isSecure();
    this.emit('secureConnect');
  }

  /**
   * Waits for the handshake of a client.
   * @param sideFor finds the certificate for the name that the client asks for; empty if it names none
   */
  awaitGreeting(sideFor: (servername: string) => Promise<Side>, secured: () => void): void {
    this.#isServer = true;
    this.#next = ({ servername = '', protocols = [] }) => {
      this.servername = servername || false;
      sideFor(servername).then(
        (side) => this.#answer(side, protocols, secured),
        (error) => this.destroy(error),
      );
    };
  }

  #answer({ options, context }: Side, protocols: readonly string[], secured: () => void): void {
    const { ALPNProtocols: own, requestCert = false } = options;
    const protocol = own?.find((one) => protocols.includes(one));
    const refusal =
      context.certificates === ''
        ? { alert: 'SSLV3_ALERT_HANDSHAKE_FAILURE', reason: 'NO_SUITABLE_SIGNATURE_ALGORITHM' }
        : own !== undefined && protocols.length > 0 && protocol === undefined
          ? { alert: 'TLSV1_ALERT_NO_APPLICATION_PROTOCOL', reason: 'NO_APPLICATION_PROTOCOL' }
          : undefined;
    if (refusal !== undefined) {
      this.#say({ alert: refusal.alert });
      this.destroy(sslError(refusal.reason));
      return;
    }
    this.alpnProtocol = protocol ?? false;
    this.#next = ({ certificates = '' }) => {
      if (requestCert) {
        const error =
          certificates === ''
            ? sslError('PEER_DID_NOT_RETURN_A_CERTIFICATE')
            : this.#judge(certificates, context);
        this.authorized = error === undefined;
        this.authorizationError = (error as NodeJS.ErrnoException | undefined)?.code ?? null;
        if (error !== undefined && options.rejectUnauthorized !== false) {
          this.destroy(error);
          return;
        }
      }
      this.#isSecure();
      secured();
    };
    this.#say({
      certificates: context.certificates,
      wantsCertificate: requestCert,
      ...(protocol !== undefined && { protocol }),
    });
  }

  /** Returns why the certificate of the peer is not trusted. */
  #judge(certificates: string, { authorities }: SecureContext): Error | undefined {
    const { network, env, readFile } = this.#environment;
    const { NODE_EXTRA_CA_CERTS: extra } = env();
    const trusted = authorities ?? (extra === undefined ? '' : readFile(extra));
    const { peer, error } = judge(certificates, trusted, network.host.clock.now());
    this.#peer = peer;
    return error;
  }

  #rejects({ rejectUnauthorized }: TlsOptions): boolean {
    return rejectUnauthorized ?? this.#environment.env().NODE_TLS_REJECT_UNAUTHORIZED !== '0';
  }

  #isSecure(): void {
    this.#next = undefined;
    // What the program has written waits for this, as in Node.
    this.emit('secure');
  }

  #say(message: Message): void {
    this.transmit(Buffer.from(`${String.fromCharCode(handshakeByte)}${JSON.stringify(message)}\n`));
  }

  override received(bytes: Uint8Array): void {
    if (this.#next === undefined) {
      super.received(bytes);
      return;
    }
    this.#unread = Buffer.concat([this.#unread, bytes]);
    const end = this.#unread.indexOf('\n');
    const isHandshake = this.#unread[0] === handshakeByte;
    if (isHandshake && end < 0) return;
    const message = isHandshake ? parsed(this.#unread.toString('utf8', 1, end)) : undefined;
    if (message === undefined) {
      const isHttp = /^[A-Z]+ \S+ HTTP/.test(this.#unread.toString('latin1'));
      this.destroy(sslError(isHttp ? 'HTTP_REQUEST' : 'WRONG_VERSION_NUMBER'));
      return;
    }
    const rest = this.#unread.subarray(end + 1);
    this.#unread = Buffer.alloc(0);
    this.#next(message);
    if (rest.length > 0) this.received(rest);
  }

  override ended(): void {
    if (this.#next === undefined) {
      super.ended();
      return;
    }
    const text = this.#isServer
      ? 'socket hang up'
      : 'Client network socket disconnected before secure TLS connection was established';
    this.destroy(Object.assign(new Error(text), { code: 'ECONNRESET' }));
  }

  override _write(chunk: Buffer, encoding: BufferEncoding, done: Callback): void {
    if (this.#next === undefined) super._write(chunk, encoding, done);
    else this.once('secure', () => super._write(chunk, encoding, done));
  }

  override _final(done: Callback): void {
    if (this.#next === undefined) super._final(done);
    else this.once('secure', () => super._final(done));
  }

  getPeerCertificate(): object {
    return this.#peer;
  }

  getProtocol(): string {
    return 'TLSv1.3';
  }

  getCipher(): object {
    const name = 'TLS_AES_256_GCM_SHA384';
    return { name, standardName: name, version: 'TLSv1.3' };
  }

  /** Connections start with a complete handshake, and never resume an earlier one. */
  getSession(): undefined {
    return undefined;
  }

  isSessionReused(): boolean {
    return false;
  }
}

/** Undefined if a fault of the network has damaged it. */
function parsed(text: string): Message | undefined {
  try {
    return JSON.parse(text) as Message;
  } catch {
    return undefined;
  }
}

/** An error like those of OpenSSL. */
function sslError(name: string): Error {
  const reason = name.toLowerCase().replaceAll('_', ' ');
  const error = new Error(`error:SSL routines::${reason}`);
  return Object.assign(error, { library: 'SSL routines', reason, code: `ERR_SSL_${name}` });
}
