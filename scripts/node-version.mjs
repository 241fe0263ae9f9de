/** This file and those that import it first keep to the syntax of Node 12, which some Linux systems still ship. */

/** Ends the process unless this Node.js is one of the `engines` in package.json. */
export function exitIfNodeIsUnsupported() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if ((major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22) return;
  process.stderr.write(
    `paxos-tui: expected Node.js 22.12 or newer (or 20.19 or a later 20), found ${process.versions.node}; ` +
      'install a current release from https://nodejs.org\n',
  );
  process.exit(2);
}
