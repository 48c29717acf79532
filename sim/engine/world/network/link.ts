/** What each link does to packets, compiled from the specification of the network. */

import type { HostId, Ratio } from '../../../../protocols/host.ts';
import { invariant } from '../../kernel/invariant.ts';
import { createSampler, type Sampler } from '../distribution.ts';
import type { Bandwidth, LinkSpec, NetworkSpec } from '../spec.ts';

const never: Ratio = [0, 1];

/** One direction of a link. */
export interface Link {
  readonly latency: Sampler;
  readonly loss: Ratio;
  readonly duplicate: Ratio;
  readonly reorder: Ratio;
  readonly reorderBy: Sampler;
  readonly corrupt: Ratio;
  readonly bandwidth: Bandwidth | undefined;
}

interface CompiledLink {
  readonly spec: LinkSpec;
  readonly link: Link;
}

/** Finds the links between machines, which are given by index. */
export class Links {
  /** Whether any link has a limited bandwidth. */
  readonly areLimited: boolean;
  /** The only link, if there are no exceptions. */
  readonly everywhere: Link | undefined;

  readonly #default: CompiledLink;
  /** The exceptions of single links, by direction. */
  readonly #exceptions = new Map<number, Partial<LinkSpec>>();
  /** The links that have exceptions, by direction. Each is compiled when the first packet needs it. */
  readonly #exceptional = new Map<number, Link>();
  /** By machine: the number of its region, or -1. */
  readonly #regionOf: Int16Array;
  /** The links between regions, indexed by the numbers of the two regions. */
  readonly #between: (CompiledLink | undefined)[][];

  /** @throws Error `spec` names an unknown machine or region, or puts a machine into two regions */
  constructor(spec: NetworkSpec, names: readonly HostId[]) {
    const { links, regions = {}, between = [] } = spec;
    const indices = new Map(names.map((name, index) => [name, index]));
    const indexOf = (id: HostId): number => {
      const index = indices.get(id);
      if (index === undefined) throw new Error(`the network names an unknown machine '${id}'`);
      return index;
    };
    this.#default = compiled(spec);
    for (const exception of links) {
      this.#exceptions.set(this.direction(indexOf(exception.from), indexOf(exception.to)), exception);
    }
    this.#regionOf = new Int16Array(names.length).fill(-1);
    const regionNames = Object.keys(regions);
    for (const [region, name] of regionNames.entries()) {
      for (const id of regions[name]!) {
        const index = indexOf(id);
        if (this.#regionOf[index] !== -1) throw new Error(`${id} is in two regions`);
        this.#regionOf[index] = region;
      }
    }
    this.#between = regionNames.map(() => []);
    for (const exception of between) {
      const [left, right] = exception.regions.map((name) => regionNames.indexOf(name)) as [number, number];
      if (left < 0 || right < 0)
        throw new Error(`the network has no two regions ${exception.regions.join(', ')}`);
      const link = compiled({ ...spec, ...exception });
      this.#between[left]![right] = link;
      this.#between[right]![left] = link;
    }
    this.areLimited = [spec, ...links, ...between].some(({ bandwidth }) => bandwidth !== undefined);
    this.everywhere = links.length === 0 && between.length === 0 ? this.#default.link : undefined;
  }

  /** A number that identifies one direction between two machines. */
  direction(from: number, to: number): number {
    invariant(from >= 0 && to >= 0 && to < 1 << 15, 'the index of a machine fits into 15 bits');
    return (from << 15) | to;
  }

  of(from: number, to: number): Link {
    if (this.everywhere !== undefined) return this.everywhere;
    const usual = this.#between[this.#regionOf[from]!]?.[this.#regionOf[to]!] ?? this.#default;
    if (this.#exceptions.size === 0) return usual.link;
    const direction = this.direction(from, to);
    const exception = this.#exceptions.get(direction);
    if (exception === undefined) return usual.link;
    let link = this.#exceptional.get(direction);
    if (link === undefined) {
      link = compiled({ ...usual.spec, ...exception }).link;
      this.#exceptional.set(direction, link);
    }
    return link;
  }
}

function compiled(spec: LinkSpec): CompiledLink {
  const { latency, loss, duplicate, reorder, corrupt = never, bandwidth } = spec;
  const link = {
    latency: createSampler(latency),
    loss,
    duplicate,
    reorder: reorder.odds,
    reorderBy: createSampler(reorder.by),
    corrupt,
    bandwidth,
  };
  return { spec, link };
}
