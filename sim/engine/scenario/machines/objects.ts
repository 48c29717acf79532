/** The system of a test that builds its own objects. It has no servers until the test adds them to the world. */
import { programClients } from '../../../../protocols/clients.ts';
import type { Protocol } from '../../../../protocols/protocol.ts';
import { type Machines, soleProtocol } from './spec.ts';

export const objectsProtocol: Protocol = {
  name: 'objects',
  about: 'The objects of a test.',
  options: {},
  roles: {},
  // Workloads that call functions ask for this kind of client, and never use it.
  clients: { [programClients.name]: () => ({}) },
  assumes: { allServers: true, clientsStayUp: true },
};

export const holdsObjects = (machines: Machines): boolean =>
  soleProtocol(machines)?.protocol === objectsProtocol.name;
