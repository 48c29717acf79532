/** Service discovery: instances of services register themselves, and clients find those that are healthy. */
import { clientKind } from '../clients.ts';
import type { HostId } from '../host.ts';

/** The health of an instance. `unknown` means that too few health checks have run to decide. */
export type Health = 'healthy' | 'unhealthy' | 'unknown';

/** A program that provides a service. */
export type Instance = {
  readonly service: string;
  readonly address: HostId;
  readonly port: number;
  /** The program's version, such as `2.1.0`. */
  readonly version: string;
  readonly metadata: Readonly<Record<string, string>>;
};

/** An instance of a service, as the registry lists it. */
export type ListedInstance = Instance & {
  /** An id that is unique to this registration. */
  readonly id: string;
  readonly health: Health;
};

/** How a registered instance reports its health. */
export interface RegisterOptions {
  /**
   * A health check that is called periodically. It fails if it resolves with `false`, throws or times out. An instance without a
   * health check is always healthy.
   */
  readonly check?: () => Promise<boolean>;
}

/** An instance that is registered until it is deregistered, or its machine stops. */
export interface Registration {
  readonly id: string;
  readonly health: Health;
  /**
   * Removes the instance from the registry. If the registry is unreachable, the promise still resolves, and the registration
   * expires on its own.
   */
  deregister(): Promise<void>;
}

/** Filters the instances that `discover` and `watch` return. */
export interface Query {
  /** Returns only instances with this version. */
  readonly version?: string;
  /** Returns only instances with this health status. Default: `healthy`. */
  readonly health?: Health | 'any';
}

/** An up-to-date list of instances. */
export interface Watch {
  /** Returns the most recently discovered instances, excluding any whose registration has since expired. */
  instances(): readonly ListedInstance[];
  close(): void;
}

/** A service discovery client. Instances use it to register themselves, and callers use it to find them. */
export interface Registry {
  /**
   * Registers an instance as soon as the registry can be reached, and renews the registration until `deregister`. If this
   * machine stops without notice, the registration expires.
   */
  register(instance: Instance, options?: RegisterOptions): Registration;
  /** Resolves with the instances of a service. It rejects as described in `KvClient`. */
  discover(service: string, query?: Query): Promise<readonly ListedInstance[]>;
  /**
   * Maintains an up-to-date list of a service's instances, and calls `onChange` with each new list. The watch may miss instances
   * that were listed only briefly.
   */
  watch(service: string, query?: Query, onChange?: (instances: readonly ListedInstance[]) => void): Watch;
}

/** A registry, and the service that the simulated instances provide. */
export interface DiscoveryClients {
  readonly registry: Registry;
  /** Sends a request to an instance, and resolves with its response. It rejects as described in `KvClient`. */
  request(instance: Pick<Instance, 'address'>, value: number): Promise<number>;
}

/** The client kind for service discovery. Use it with `sim.use` or in a workload to get a `DiscoveryClients` object. */
export const discoveryClients = clientKind<DiscoveryClients>('discovery');
