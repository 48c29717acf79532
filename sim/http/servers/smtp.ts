/** The server's side of an SMTP connection (RFC 5321), with STARTTLS (RFC 3207). It accepts every login and every address. */
import type { Socket } from 'node:net';
import { extract } from 'letterparser';

export interface Mail {
  readonly from: string;
  /** The recipients of the envelope, which include those of blind copies. */
  readonly to: readonly string[];
  readonly subject: string;
  readonly text: string;
  readonly html: string;
}

export interface MailServer {
  /** Returns the reply; undefined to hang up without one. */
  receive(mail: Mail, socket: Socket): string | undefined;
  secure(socket: Socket): Socket;
}

export class SmtpSession {
  readonly #server: MailServer;
  #socket!: Socket;
  #unread = '';
  #from = '';
  #to: string[] = [];
  /** The lines of the message that is arriving. */
  #lines: string[] | undefined;
  /** The replies to the remaining steps of a login. */
  #login: string[] = [];

  constructor(server: MailServer, socket: Socket) {
    this.#server = server;
    this.#attach(socket);
    socket.write('220 mock ESMTP\r\n');
  }

  #attach(socket: Socket): void {
    this.#socket = socket;
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      const lines = (this.#unread + bytes.toString('latin1')).split('\r\n');
      this.#unread = lines.pop()!;
      for (const line of lines) {
        const reply = this.#lines
          ? this.#content(line, this.#lines)
          : (this.#login.shift() ?? this.#command(line));
        if (reply !== undefined) socket.write(`${reply}\r\n`);
      }
    });
  }

  #command(line: string): string | undefined {
    const [verb, ...words] = line.toUpperCase().split(' ');
    const address = /:\s*<?([^>\s]*)/.exec(asUtf8(line))?.[1] ?? '';
    switch (verb) {
      case 'EHLO':
        return `250-mock\r\n${'encrypted' in this.#socket ? '' : '250-STARTTLS\r\n'}250 AUTH PLAIN LOGIN`;
      case 'STARTTLS':
        this.#socket.removeAllListeners('data').write('220 Ready\r\n');
        this.#attach(this.#server.secure(this.#socket));
        return undefined;
      case 'AUTH': {
        const prompts = words[0] === 'LOGIN' ? ['Username:', 'Password:'] : [''];
        this.#login = [...prompts.slice(words.length - 1).map((text) => `334 ${btoa(text)}`), '235 OK'];
        return this.#login.shift();
      }
      case 'MAIL':
      case 'RSET':
        [this.#from, this.#to] = [address, []];
        return '250 OK';
      case 'RCPT':
        this.#to.push(address);
        return '250 OK';
      case 'DATA':
        if (this.#to.length === 0) return '503 No recipients';
        this.#lines = [];
        return '354 Go ahead';
      case 'QUIT':
        this.#socket.end('221 Bye\r\n');
        return undefined;
      default:
        return verb === 'HELO' || verb === 'NOOP' ? '250 OK' : '502 Unknown command';
    }
  }

  #content(line: string, lines: string[]): string | undefined {
    if (line !== '.') {
      lines.push(line.replace(/^\./, ''));
      return undefined;
    }
    this.#lines = undefined;
    const mail = { from: this.#from, to: this.#to.splice(0), ...decoded(asUtf8(lines.join('\r\n'))) };
    const reply = this.#server.receive(mail, this.#socket);
    if (reply === undefined) this.#socket.destroy();
    return reply;
  }
}

const asUtf8 = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

function decoded(message: string): Pick<Mail, 'subject' | 'text' | 'html'> {
  try {
    const { subject = '', text = '', html = '' } = extract(message);
    return { subject, text, html };
  } catch {
    // Mail servers also deliver what is not valid MIME.
    return { subject: '', text: message, html: '' };
  }
}
