/** Service discovery: instances of services register themselves, and clients find those that are healthy. */
import { clientKind } from '../clients.ts';
import type { HostId } from '../host.ts';

/** `unknown`: too few checks have been made to decide. */
export type Health = 'healthy' | 'unhealthy' | 'unknown';

/** A program that provides a service. */
export type Instance = {
  readonly service: string;
  readonly address: HostId;
  readonly port: number;
  /** Of the program: `2.1.0`. */
  readonly version: string;
  readonly metadata: Readonly<Record<string, string>>;
};

/** An instance of a service, as the registry lists it. */
export type ListedInstance = Instance & {
  /** Unique to this registration. */
  readonly id: string;
  readonly health: Health;
};

/** How a registered instance reports its health. */
export interface RegisterOptions {
  /**
   * Whether the instance works. It is called regularly; false, an error and no answer in time count as a failure. Without
   * a check the instance is always healthy.
   */
  readonly check?: () => Promise<boolean>;
}

/** An instance that is registered until it is deregistered, or its machine stops. */
export interface Registration {
  readonly id: string;
  readonly health: Health;
  /** Removes the instance from the registry. Also resolves if the registry cannot be reached: then the registration expires. */
  deregister(): Promise<void>;
}

/** Which instances to return. */
export interface Query {
  /** Only those with this version. */
  readonly version?: string;
  /** Default: `healthy`. */
  readonly health?: Health | 'any';
}

/** An up-to-date list of instances. */
export interface Watch {
  /** The instances that were found last, without those whose registration has expired since. */
  instances(): readonly ListedInstance[];
  close(): void;
}

/** The client of service discovery: instances register with it, and their callers look them up. */
export interface Registry {
  /**
   * Registers an instance as soon as the registry can be reached, and renews the registration until `deregister`. If this
   * machine stops without notice, the registration expires.
   */
  register(instance: Instance, options?: RegisterOptions): Registration;
  /**
   * The instances of a service. Errors are those of `KvClient`.
   */
  discover(service: string, query?: Query): Promise<readonly ListedInstance[]>;
  /**
   * Keeps a list of the instances of a service. `onChange` is called with each new list; it may miss instances that were
   * only listed for a moment.
   */
  watch(service: string, query?: Query, onChange?: (instances: readonly ListedInstance[]) => void): Watch;
}

/** A registry, and the service that the simulated instances provide. */
export interface DiscoveryClients {
  readonly registry: Registry;
  /** Sends a request to an instance, and resolves to its answer. Errors are those of `KvClient`. */
  request(instance: Pick<Instance, 'address'>, value: number): Promise<number>;
}

/** Clients of service discovery, for `world.use` and workloads. `DiscoveryClients` has their methods and errors. */
export const discoveryClients = clientKind<DiscoveryClients>('discovery');
