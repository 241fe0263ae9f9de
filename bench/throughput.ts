/**
 * Measures the throughput of three in-memory replicas on loopback, without loss and with 20 % of all messages lost.
 * With `--checkout`, the workers of another built checkout run in turns with ours, and each pair gives a ratio.
 * `npm run bench -- throughput [--checkout OTHER] [--runs 5] [--seconds 20] [--outstanding 1000]`
 */
import { builtCheckout, readOptions, wholeNumber } from './arguments.js';
import { median, print } from './figures.js';
import { startLoaded } from './loaded-cluster.js';

const root = process.argv[2] ?? '.';
const options = readOptions({ checkout: '', runs: '5', seconds: '20', outstanding: '1000' });
const other = options.checkout === '' ? null : builtCheckout(options.checkout);
const runs = wholeNumber('--runs', options.runs);
const times = { warmUpMs: 2_000, forMs: 1_000 * wholeNumber('--seconds', options.seconds) };
const outstanding = wholeNumber('--outstanding', options.outstanding);

async function rateOf(checkout: string, lossRatio: number): Promise<number> {
  const cluster = await startLoaded(checkout, { storage: 'memory', clients: 1, lossRatio });
  const { answered, ms } = await cluster.measure(outstanding, times).finally(cluster.close);
  return answered === 0 ? 0 : Math.round((answered * 1_000) / ms);
}

print(`Commands of 64 bytes a second, with ${outstanding} outstanding`);
for (const lossRatio of [0, 0.2]) {
  const ours: number[] = [];
  const theirs: number[] = [];
  while (ours.length < runs) {
    ours.push(await rateOf(root, lossRatio));
    if (other !== null) theirs.push(await rateOf(other, lossRatio));
  }
  print(`${100 * lossRatio} % loss: median ${median(ours)} (${ours.join(', ')})`);
  if (other === null) continue;
  const ratio = median(theirs.map((rate, run) => (ours[run] ?? 0) / rate));
  print(`  ${other}: median ${median(theirs)} (${theirs.join(', ')}); ours is ${ratio.toFixed(2)} times that`);
}
