/** Turns the names of containers, packages and hosts into names that machines may have. */

const reserved = ['c', 'operator', 'test'];

/** `order-service` for `Order_Service`. A number at the end would name a replica, so `api2` becomes `api2-service`. */
export function machineName(wanted: string, taken: readonly string[] = []): string {
  const words = wanted.toLowerCase().match(/[a-z\d]+/g) ?? ['service'];
  let name = words
    .join('-')
    .replace(/^(?=\d)/, 'service-')
    .replace(/(?<=\d)$/, '-service');
  while ([...reserved, ...taken].includes(name)) name = `other-${name}`;
  return name;
}
