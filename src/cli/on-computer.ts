/** The installation of the program in a terminal. Each part is loaded when it is used, so the start is fast. */
import { copyText } from '../system/clipboard-program.js';
import { saveInFolder } from '../system/save-place.js';
import { type Computer, type Installation, shippedFilesAt } from './basics/installation.js';
import { createLivePacking } from '../tui/live-packing.js';

/** `codeUrl` is the URL of a file directly in src or in dist. */
export function installationAt(codeUrl: string): Installation {
  const files = shippedFilesAt(codeUrl);
  let protocolsOpened = 0;
  const computer: Computer = {
    async startCluster({ preset, userProtocol }, options) {
      const { startCluster } = await import('../cluster/live-session.js');
      return startCluster(preset, {
        workerPath: files.workerPath,
        guardPath: files.guardPath,
        programVersion: files.version,
        pace: preset.pace,
        skipsSilence: true,
        userProtocol,
        ...options,
      });
    },
    attachSession: async (url) => (await import('../cluster/attached-session.js')).attachSession(url),
    openRecording: async (file) => (await import('../recording/open.js')).openRecording(file),
    async openProtocolFile(file) {
      const { openProtocolFile } = await import('../protocols/own/commands/protocol-file.js');
      return openProtocolFile(file, protocolsOpened++ === 0, files.copyPath);
    },
    async runHeadless(name, options) {
      if (options.sim === true || options.steps !== undefined)
        return (await import('./prove/sim.js')).runSimCommand(name, options, installation);
      return (await import('./run/headless.js')).runPresetHeadless(name, options, installation);
    },
    listUserEntries: async () => (await import('./dashboard/user-entries.js')).listUserEntries(),
    listRunningClusters: async () => (await import('./dashboard/user-entries.js')).runningClusterEntries(),
    createLivePacking,
    guardTerminal: async () => (await import('./dashboard/terminal-guard.js')).guardTerminal(installation),
  };
  const installation: Installation = { ...files, savePlace: saveInFolder('.'), copyText, computer };
  return installation;
}
