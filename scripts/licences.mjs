/** Collects the licences of all packages that are part of a bundle. */
import { readdir, readFile } from 'node:fs/promises';

/** `bundles` are results of esbuild, each with its metafile. */
export async function licencesOf(bundles) {
  const files = bundles.flatMap(({ metafile }) =>
    Object.values(metafile.outputs).flatMap(({ inputs }) => Object.entries(inputs)),
  );
  const packages = files.flatMap(([file, { bytesInOutput }]) =>
    bytesInOutput > 0 ? (/^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []) : [],
  );
  const licences = ['paxos-tui contains code of these packages.\n'];
  for (const folder of [...new Set(packages)].sort()) {
    const { name, version, license } = JSON.parse(await readFile(`${folder}/package.json`, 'utf8'));
    const file = (await readdir(folder)).find((entry) => /^(licen[cs]e|copying)(\.|$)/i.test(entry));
    const text =
      file === undefined ? 'The package carries no licence text.' : await readFile(`${folder}/${file}`, 'utf8');
    const heading = `${name} ${version} (${license})`;
    licences.push(`${heading}\n${'-'.repeat(heading.length)}\n${text.trim()}\n`);
  }
  return licences.join('\n');
}
