/** Servers that must read their disk before they can answer. */
import type { Host, HostId, ReplyOf, RequestOf, Wire } from '../host.ts';

/** A handler for each kind of message, given the server. */
export type Handlers<W extends Wire, S> = {
  readonly [K in keyof W & string]?: (
    server: S,
    request: RequestOf<W, K>,
    from: HostId,
  ) => ReplyOf<W, K> | Promise<ReplyOf<W, K>>;
};

/**
 * Opens a server and registers its handlers. Messages that arrive before it is open wait for it. If `open` rejects, so does
 * this, and the program ends.
 *
 * @example
 * const program = (host: Host<StoreWire>) =>
 *   recovering(host, () => Store.open(host.disk), {
 *     get: (store, { key }) => store.get(key),
 *     put: (store, { key, value }) => store.put(key, value),
 *   });
 */
export async function recovering<W extends Wire, S>(
  host: Host<W>,
  open: () => Promise<S>,
  handlers: Handlers<W, S>,
): Promise<void> {
  const opening = open();
  let server: S | undefined;
  for (const kind of Object.keys(handlers) as (keyof W & string)[]) {
    const handle = handlers[kind]!;
    host.on(kind, (request, from) =>
      server === undefined
        ? opening.then((opened) => handle(opened, request, from))
        : handle(server, request, from),
    );
  }
  server = await opening;
}
