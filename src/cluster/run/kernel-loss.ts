/**
 * Injects message loss in the kernel, with one iptables rule per multicast group. A dropped datagram is lost for all
 * receivers at once. The rules are added before the first worker starts, and removed when the run ends. If paxos-tui is
 * killed, the clean-up process (guard.sh) removes the rules.
 */
import { type MulticastGroup, groupNames } from '../../paxos/settings/groups.js';
import type { FaultRule } from '../../faults/settings.js';
import type { Preset } from '../../schema/preset.js';
import { posixProblem } from '../../system/platform.js';
import { childProcessFolder } from '../../system/working-folder.js';

/** A firewall rule. The clean-up process (guard.sh) gets the same data, so that it can remove the rule. */
export type KernelDropRule = MulticastGroup & {
  /** The probability as iptables expects it, for example 0.1. */
  readonly probabilityText: string;
};

export type PacketLossPlan =
  | {
      readonly ok: true;
      /** The preset for the workers, without the loss rule that was moved to iptables. */
      readonly preset: Preset;
      readonly dropRules: readonly KernelDropRule[];
    }
  /** `reason` is one sentence. */
  | { readonly ok: false; readonly reason: string };

/**
 * Moves a uniform loss rule, such as "drop 10% of all messages", from the workers to iptables. All other rules stay
 * with the workers, since iptables cannot select messages by link or by type.
 */
export function planPacketLoss(preset: Preset): PacketLossPlan {
  const problem = posixProblem('the option --netem');
  if (problem !== null) return { ok: false, reason: problem };
  const { multicast } = preset.configuration;
  if (multicast === undefined) {
    return {
      ok: false,
      reason:
        `the option --netem works only with multicast, which the preset "${preset.name}" does not use. ` +
        'Leave out --netem to simulate the message loss instead',
    };
  }
  const everywhere = preset.rules.find(isUniformLoss);
  if (everywhere === undefined) return { ok: true, preset, dropRules: [] };
  const probability = String(Math.round(everywhere.lossRatio * 1e6) / 1e6);
  const dropRules = groupNames.map((name) => ({ ...multicast.groups[name], probabilityText: probability }));
  return { ok: true, preset: { ...preset, rules: preset.rules.filter((rule) => rule !== everywhere) }, dropRules };
}

const isUniformLoss = (rule: FaultRule): boolean =>
  rule.from === null && rule.to === null && rule.types === null && rule.lossRatio > 0 && isLossOnly(rule);

const isLossOnly = ({ duplicateRatio, delayMaxMs, reorderRatio, burst, isHeld }: FaultRule): boolean =>
  duplicateRatio === 0 && delayMaxMs === 0 && reorderRatio === 0 && burst === null && !isHeld;

/** Adds the firewall rule for one multicast group. Throws a one-sentence error if the system refuses. */
export const addDropRules = (drop: KernelDropRule): Promise<void> => runIptables('-I', drop);
export const removeDropRules = (drop: KernelDropRule): Promise<void> => runIptables('-D', drop);

async function runIptables(verb: '-I' | '-D', { address, port, probabilityText }: KernelDropRule): Promise<void> {
  const match = ['INPUT', '-d', address, '-p', 'udp', '--dport', String(port)];
  const chance = ['-m', 'statistic', '--mode', 'random', '--probability', probabilityText, '-j', 'DROP'];
  // iptables is in /sbin, which the PATH of a user with sudo may not contain.
  const env = { PATH: `${process.env.PATH ?? ''}:/usr/sbin:/sbin` };
  const options = { env, cwd: childProcessFolder(), stdin: 'ignore', timeout: 10_000, reject: false } as const;
  const { execa } = await import('execa'); // Loaded here, since few runs need it.
  const { failed, code, stderr, shortMessage } = await execa(
    'iptables',
    ['-w', '5', verb, ...match, ...chance],
    options,
  );
  if (!failed) return;
  const found = code === 'ENOENT' ? 'iptables was not found' : stderr.trim().split('\n')[0] || shortMessage;
  throw new Error(
    (process.platform === 'linux'
      ? `"--netem kernel" failed (${found}). You must be root, and iptables must be installed. `
      : '"--netem kernel" works only on Linux. ') +
      'If you leave out --netem, the nodes simulate the message loss themselves',
  );
}
