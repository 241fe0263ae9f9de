/** This file and those that import it first keep to the syntax of Node 12, which some Linux systems still ship. */

/** What to tell the user, or null if this Node.js is one of the `engines` in package.json. */
export function unsupportedNodeText() {
  const { node } = process.versions;
  if (Number.parseInt(node, 10) >= 26) return null;
  return `paxos-tui: expected Node.js 26 or newer, found ${node}; install a current release from https://nodejs.org`;
}

export function exitIfNodeIsUnsupported() {
  const text = unsupportedNodeText();
  if (text === null) return;
  process.stderr.write(`${text}\n`);
  process.exit(2);
}
