/** The version of an API. Some APIs use a date for that, as the first segment of their paths. */
const isVersion = (segment: string, at: number): boolean =>
  /^(v\d\w{0,6}|oauth2)$/.test(segment) || (at === 1 && /^\d{4}-\d\d-\d\d$/.test(segment));

/** Drops the query of a path, and replaces the segments that look like ids. */
export const withoutIds = (path: string, placeholder: (at: number) => string): string =>
  path
    .replace(/\?.*/, '')
    .split('/')
    .map((segment, at) =>
      at > 0 && /[\d@%{}]/.test(segment) && !isVersion(segment, at) ? placeholder(at) : segment,
    )
    .join('/');
