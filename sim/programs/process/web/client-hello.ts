/** Reads the first message of a TLS client (RFC 8446 §4.1.2). */

/** What a client asks for, in the form that Node's JavaScript expects. */
export interface Hello {
  /** Empty if the client names no server (RFC 6066 §3). */
  readonly servername: string;
  /** Whether the client wants the status of the certificate (RFC 6066 §8). */
  readonly OCSPRequest: boolean;
  readonly sessionId: Buffer;
  /** Whether the client has a session ticket (RFC 5077 §3.2). */
  readonly tlsTicket: boolean;
}

const extension = { serverName: 0, statusRequest: 5, sessionTicket: 35 } as const;
/** The offset of the session id: it follows the headers of the record and the message, the version and the random bytes. */
const sessionIdAt = 5 + 4 + 2 + 32;

/** Undefined if the record is no hello. */
export function readHello(record: Buffer): Hello | undefined {
  const [handshake, clientHello] = [22, 1];
  if (record[0] !== handshake || record[5] !== clientHello) return undefined;
  /** Skips a field that starts with its length. */
  const after = (at: number, lengthBytes: number) =>
    at + lengthBytes + (at + lengthBytes > record.length ? 0 : record.readUIntBE(at, lengthBytes));
  const extensionsAt = after(after(after(sessionIdAt, 1), 2), 1) + 2;
  const found = new Map<number, Buffer>();
  for (let at = extensionsAt; at + 4 <= record.length; at = after(at + 2, 2)) {
    found.set(record.readUInt16BE(at), record.subarray(at + 4, after(at + 2, 2)));
  }
  return {
    servername: found.get(extension.serverName)?.toString('latin1', 5) ?? '',
    OCSPRequest: found.has(extension.statusRequest),
    sessionId: record.subarray(sessionIdAt + 1, after(sessionIdAt, 1)),
    tlsTicket: Boolean(found.get(extension.sessionTicket)?.length),
  };
}
