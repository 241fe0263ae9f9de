/** Recognises the command lines of the systems whose files we read (docs/cluster-files.md), and names ours instead. */
import { pushAll } from '../../collections/long-lists.js';
import { shellQuoted } from '../../views/words/words.js';
import { ownCommand } from '../../system/own-command.js';

/** The test scripts of the multicast course: our preset for each, and the options that `host --course` needs for it. */
const courseScripts: ReadonlyMap<string, { readonly preset: string; readonly options: readonly string[] | null }> =
  new Map([
    ['run.sh', { preset: 'multicast', options: [] }],
    ['run_loss.sh', { preset: 'multicast-loss', options: ['--loss', '10%'] }],
    ['run_catch_up.sh', { preset: 'multicast-catch-up', options: null }],
    ['run_1acceptor.sh', { preset: 'multicast-1-acceptor', options: ['--acceptors', '1'] }],
    ['run_2acceptor.sh', { preset: 'multicast-2-acceptors', options: ['--acceptors', '2'] }],
  ]);

/** The test settings of the message log's driver.py, and our preset for each. */
const testSettings: ReadonlyMap<string, string> = new Map([
  ['SINGLE CLIENT SINGLE REQ', 'single-client-single-request'],
  ['SINGLE CLIENT MULTIPLE REQ', 'single-client-multiple-requests'],
  ['MULTIPLE CLIENT SINGLE REQ', 'multiple-clients-single-request'],
  ['MULTIPLE CLIENT MULTIPLE REQ', 'multiple-clients-multiple-requests'],
  ['PROPOSER 0 FAIL BEFORE PROPOSAL', 'proposer-0-fails-before'],
  ['PROPOSER 0 AND 1 FAIL BEFORE PROPOSAL', 'proposers-0-and-1-fail-before'],
  ['PROPOSER 0 FAIL AFTER PROPOSAL', 'proposer-0-fails-after'],
  ['PROPOSER 0 SKIP SLOT 0', 'skip-slot'],
  ['STRESS TEST 0', 'stress'],
]);

/** The options of driver.py: an example of a value, and our words for a value. There, -1 means "off". */
const driverOptions: ReadonlyMap<string, { readonly example: string; ours(value: string): readonly string[] }> =
  new Map([
    ['--f', { example: '1', ours: (value) => ['--set', `f=${value}`] }],
    ['--skip_slot', { example: '0', ours: (value) => (value === '-1' ? [] : ['--set', `skip-slot=${value}`]) }],
    ['--msg_loss', { example: '5', ours: (value) => (value === '-1' ? [] : ['--set', `loss=${value}%`]) }],
    ['--log_dir', { example: 'logs', ours: (value) => ['--set', `log-dir=${value}`] }],
    ['--rand_seed', { example: '591', ours: (value) => ['--seed', value] }],
    ['--config_path', { example: 'config.txt', ours: (value) => [value] }],
  ]);

/** Returns one sentence with our command for `words`, or null if they are not another system's command line. */
export function otherSystemAdvice(words: readonly string[]): string | null {
  const [, seed] = /^(?:multi_paxos )?(\d+)$/.exec(words.join(' ')) ?? [];
  if (seed !== undefined) return `to simulate with the seed ${seed}, run: ${ownCommand} sim simulation --seed ${seed}`;
  const ours = ourWordsFor(words);
  return ours === null ? null : `instead of "${words.join(' ')}", run: ${ownCommand} ${shellQuoted(ours)}`;
}

function ourWordsFor(words: readonly string[]): readonly string[] | null {
  const [first = '', ...rest] = words;
  const program = first.replace(/^\.\//, '');
  const setting = testSettings.get(words.join(' ').toUpperCase());
  if (setting !== undefined) return [setting];
  if (words.length === 1 && /^run[23]?\.sh$/.test(program)) return [program.replace('.sh', '')];
  if (courseScripts.has(program) && !rest.some((word) => word.startsWith('-'))) return courseWords(program, rest);
  const numbered = numberedPresetWords(words);
  if (numbered !== null) return numbered;
  switch (program) {
    case 'multi_paxos':
      return ['sim', ...(numberedPresetWords(['simulation', ...rest]) ?? ['simulation'])];
    case 'acceptor.sh':
    case 'proposer.sh':
    case 'learner.sh':
    case 'client.sh':
      return ['course', program.replace('.sh', ''), ...(rest.length === 0 ? ['1', 'paxos.conf'] : rest)];
    case 'check_all.sh':
      return ['check', '--course', 'learn1', 'learn2', '--proposed', 'prop1', 'prop2'];
    case 'condriver.py':
    case 'clidriver.py':
      return ['run'];
    case 'manual_replica.py':
    case 'manual_server.py':
      return ['replica', ...(rest.length === 0 ? ['--id', '0', '--config', 'config.txt'] : rest)];
    case 'manual_client.py':
      return ['client', ...(rest.length === 0 ? ['--config', 'config.txt'] : rest)];
    case 'driver.py':
      return driverWords(rest) ?? ['multiple-clients-multiple-requests'];
    case 'sim': {
      if (rest[0] === 'multi_paxos') return ourWordsFor(rest);
      const ours = numberedPresetWords(rest) ?? driverWords(rest);
      return ours === null ? null : ['sim', ...ours];
    }
    default:
      return driverWords(words);
  }
}

/** Translates `PRESET NUMBER`. The original of `simulation` takes a seed there, and the course's scripts a count. */
function numberedPresetWords([preset = '', number = '', ...options]: readonly string[]): readonly string[] | null {
  if (!/^\d+$/.test(number) || options[0]?.startsWith('-') === false) return null;
  if (preset === 'simulation') return [preset, '--seed', number, ...options];
  const isOfCourse = [...courseScripts.values()].some((script) => script.preset === preset);
  return isOfCourse ? [preset, '--set', `values=${number}`, ...options] : null;
}

/** Returns our preset for a test script of the course, which is known by the name of its file. */
export const presetOfCourseScript = (file: string): string =>
  courseScripts.get(/[^\\/]*$/.exec(file)?.[0] ?? '')?.preset ?? 'multicast';

/** Translates `SCRIPT FOLDER VALUES`, which tests the implementation in that folder. */
function courseWords(script: string, [folder, values]: readonly string[]): readonly string[] {
  const { preset = 'multicast', options = null } = courseScripts.get(script) ?? {};
  if (folder === undefined) return [preset];
  if (options === null) return ['grade', folder];
  return ['host', '--course', folder, ...(values === undefined ? [] : ['--values', values]), ...options];
}

/** Translates the options of driver.py, and keeps all other words. Returns null if there is no such option. */
function driverWords(typed: readonly string[]): readonly string[] | null {
  const words = typed.flatMap((word) => (driverOptions.has(word.split('=')[0] ?? '') ? word.split(/=(.*)/s, 2) : word));
  if (!words.some((word) => driverOptions.has(word))) return null;
  const hasPreset = words[0]?.startsWith('-') === false;
  let preset = hasPreset ? words.slice(0, 1) : ['multiple-clients-multiple-requests'];
  const ours: string[] = [];
  for (let at = hasPreset ? 1 : 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const option = driverOptions.get(word);
    const hasValue = option !== undefined && words[at + 1]?.startsWith('--') === false;
    const translated = option?.ours((hasValue ? words[++at] : undefined) ?? option.example) ?? [word];
    if (word === '--config_path') preset = [...translated];
    else pushAll(ours, translated);
  }
  return [...preset, ...ours];
}
