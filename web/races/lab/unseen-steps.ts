/** Names the steps between which experiments cannot inject faults, so that a sweep which passes does not seem to cover them. */

import type { Run } from '../../../sim/engine/run/build.ts';

export function noteUnseenSteps({ world, scenario }: Run): void {
  const { missingFeatures, accesses, unseenSteps } = world.programs;
  const { streams, datagrams, mappedFiles, inWebAssembly } = unseenSteps;
  const note = (host: string, name: string) => missingFeatures.note({ kind: 'unseen-steps', name, host });
  const entryOf = (host: string) => world.machine(host).entry;
  const kindOf = (host: string) => scenario.machines[entryOf(host)]?.kind;
  const noteMessages = (host: string, peer: string) => {
    if (peer !== host && !inWebAssembly.has(host) && !inWebAssembly.has(peer))
      note(host, `the messages of ${entryOf(host)} that are not plain HTTP/1`);
  };
  // Databases and mocks report what they are sent.
  for (const [host, peers] of streams)
    for (const peer of [...peers].map((index) => world.names[index]!))
      if (kindOf(peer) !== 'service' && kindOf(peer) !== 'mock') noteMessages(host, peer);
  for (const [host, names] of datagrams)
    for (const peer of world.names)
      if (names.has(peer) && kindOf(peer) === 'program') noteMessages(host, peer);
  // Node announces a call only after the handshake of TLS, so its connections are judged now that they have had time for that.
  for (const { host, socket } of accesses.dialled) {
    const peer = world.names[socket.to]!;
    const isBetweenPrograms = kindOf(host) === 'program' && kindOf(peer) === 'program';
    if (isBetweenPrograms && (socket.notes.call ?? socket.peerNotes.call) === undefined)
      noteMessages(host, peer);
  }
  for (const [path, host] of mappedFiles) note(host, `the writes to the mapped file ${path}`);
  for (const host of inWebAssembly)
    note(host, `the requests and calls of ${entryOf(host)} (run its binary instead of its Go package)`);
}
