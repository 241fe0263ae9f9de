/**
 * What the user types to run this program, such as `npx paxos-tui` in a clone. Every command that we suggest begins
 * with it. src/launcher.js sets the variable, so threads and workers have it too.
 */
export const ownCommand: string = process.env.PAXOS_TUI_COMMAND || 'paxos-tui';
