/** What programs do outside their memory, and yet is missing from the log of accesses. No fault can be aimed between such steps. */
import type { HostId } from '../../../../protocols/host.ts';

export class UnseenSteps {
  /** For each machine: the indices of those with which its executables have a connection that does not carry HTTP/1. */
  readonly streams = new Map<HostId, Set<number>>();
  /** For each machine: the names to which it has sent datagrams. */
  readonly datagrams = new Map<HostId, Set<string>>();
  /** The paths of the files that programs can change through their memory, each with a machine that does so. */
  readonly mappedFiles = new Map<string, HostId>();
  /** The machines whose programs are built for WebAssembly, and report neither requests nor calls. */
  readonly inWebAssembly = new Set<HostId>();

  noteStream(host: HostId, peer: number): void {
    this.streams.set(host, (this.streams.get(host) ?? new Set<number>()).add(peer));
  }

  /** @param receiver undefined if the address has no name */
  noteDatagram(host: HostId, receiver: string | undefined): void {
    if (receiver !== undefined)
      this.datagrams.set(host, (this.datagrams.get(host) ?? new Set<string>()).add(receiver));
  }
}
