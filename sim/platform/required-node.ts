/** The oldest Node on which skerry runs. This file must load on any Node, so it imports nothing. */

export const requiredNode = 26;

/** What to tell the user if the running Node is too old; undefined if it is not. */
export function outdatedNode(): string | undefined {
  const { node } = process.versions;
  if (Number.parseInt(node, 10) >= requiredNode) return undefined;
  return `skerry needs Node ${requiredNode} or later, and this is Node ${node}. Install a newer one, from https://nodejs.org`;
}
