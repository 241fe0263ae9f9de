/**
 * Options for sharing a port with a program's socket. The program may use SO_REUSEADDR or SO_REUSEPORT, and our socket
 * must match. So we set both where we can.
 *
 * Node.js does not support `reusePort` on macOS. The relay's `inheritedSockets` work around this gap.
 */
export const portSharingOptions = (platform: NodeJS.Platform) => ({ reuseAddr: true, reusePort: platform === 'linux' });
