/** This file and those that import it first keep to the syntax of Node 12, which some Linux systems still ship. */

/** Ends the process unless this Node.js is one of the `engines` in package.json. */
export function exitIfNodeIsUnsupported() {
  if (Number.parseInt(process.versions.node, 10) >= 26) return;
  process.stderr.write(
    `paxos-tui: expected Node.js 26 or newer, found ${process.versions.node}; ` +
      'install a current release from https://nodejs.org\n',
  );
  process.exit(2);
}
