/**
 * Writes dist/sbom.cdx.json, a CycloneDX bill of materials, because scanners cannot see the packages inside a bundle.
 * The packages are taken from the licence notices that the bundlers wrote. The file has no timestamp or serial number,
 * so the same sources give the same file.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const read = (path) => readFileSync(path, 'utf8');

function component({ name, version, license }) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  return { type: 'library', 'bom-ref': purl, name, version, purl, licenses: [{ expression: license }] };
}

/** Returns the packages in a file in which each licence text follows a heading. */
function packagesIn(path, heading) {
  const notices = read(path);
  const headings = [...notices.matchAll(heading)];
  if (headings.length === 0) throw new Error(`${path} names no package: update scripts/sbom.mjs to its format`);
  return headings.map(({ 0: line, 1: name, 2: version, 3: license, index }, at) => {
    const text = notices.slice(index + line.length, headings[at + 1]?.index).trim();
    if (license === undefined || text === '') {
      throw new Error(`${name} has no licence text or name in ${path}: use a version that has both`);
    }
    return { name, version, license };
  });
}

const viteNotices = ['dist/page/LICENSES.md', 'dist/phones/LICENSES.md', 'dist/auditor/LICENSES.md'];
// The image is built without the client for browsers.
if (existsSync('dist/client/browser.js')) viteNotices.push('dist/client/LICENSES.md');

const project = JSON.parse(read('package.json'));
const manifestOf = (name) => JSON.parse(read(`node_modules/${name}/package.json`));
const installed = new Set(Object.keys(project.dependencies));
// The loop also visits the names that it adds.
for (const name of installed) for (const needed in manifestOf(name).dependencies) installed.add(needed);
const packages = [
  ...packagesIn('dist/bundle/LICENSES.txt', /^(\S+)@(\d\S*) \((.+)\)$/gm),
  ...viteNotices.flatMap((path) => packagesIn(path, /^## (\S+) - (\d\S*)(?: \((.+)\))?$/gm)),
  ...[...installed, 'swagger-ui-dist'].map(manifestOf),
];
const components = new Map(packages.map(component).map((each) => [each.purl, each]));
const { name, version, license } = project;
const bom = {
  bomFormat: 'CycloneDX',
  specVersion: '1.5',
  version: 1,
  // minichain has no package URL, because its name on npmjs.com belongs to another program.
  metadata: { component: { type: 'application', name, version, licenses: [{ expression: license }] } },
  components: [...components.values()],
};
writeFileSync('dist/sbom.cdx.json', `${JSON.stringify(bom, null, 2)}\n`);
