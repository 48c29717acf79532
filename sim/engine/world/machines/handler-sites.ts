/**
 * Where programs have registered their handlers, for errors that are noticed after a handler has returned. Capturing a stack takes as long
 * as ten events, so it is done once for each handler's source code. Runs of the same programs can share these.
 */
export class HandlerSites {
  /** Where each handler was registered, by the kind of message. */
  readonly #sites = new Map<string, { readonly code: string; readonly error: Error }[]>();

  /** To be called by `Host.on` itself. */
  note(kind: string, handler: unknown): void {
    if (this.#find(kind, handler) !== undefined) return;
    this.#sites.set(kind, [...(this.#sites.get(kind) ?? []), { code: String(handler), error: new Error() }]);
  }

  /** The lines of a stack trace, from the caller of `Host.on` on. */
  callersOf(kind: string, handler: unknown): string[] {
    // Skip three lines: the error's message, `note` and `on`.
    return this.#find(kind, handler)?.stack?.split('\n').slice(3) ?? [];
  }

  #find(kind: string, handler: unknown): Error | undefined {
    const code = String(handler);
    return this.#sites.get(kind)?.find((site) => site.code === code)?.error;
  }
}
