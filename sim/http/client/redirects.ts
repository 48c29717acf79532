/** Which responses are redirects (Fetch standard §4.4). */

export const redirectsMax = 20;

const statuses = [301, 302, 303, 307, 308];

/** Where a response redirects to. Null if it is not a redirect. */
export const redirectOf = ({ status, headers }: Pick<Response, 'status' | 'headers'>): string | null =>
  statuses.includes(status) ? headers.get('location') : null;
