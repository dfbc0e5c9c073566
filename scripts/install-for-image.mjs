// Installs the packages that the image's build needs. It rewrites package.json and the lock file, so only the Dockerfile
// runs it.
import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';

const project = JSON.parse(readFileSync('package.json', 'utf8'));
// The only workspace is a second Node.js.
delete project.workspaces;
for (const name of readFileSync('scripts/test-tools.txt', 'utf8').split('\n')) delete project.devDependencies[name];
writeFileSync('package.json', JSON.stringify(project));

// The lock file names no registry, so npm would download each package's list of all versions to find its URL.
const registry = execSync('npm config get registry', { encoding: 'utf8' }).trim().replace(/\/$/, '');
const lock = JSON.parse(readFileSync('package-lock.json', 'utf8'));
for (const [path, entry] of Object.entries(lock.packages)) {
  const name = entry.name ?? path.split('node_modules/').at(-1);
  if (entry.integrity) entry.resolved = `${registry}/${name}/-/${basename(name)}-${entry.version}.tgz`;
}
writeFileSync('package-lock.json', JSON.stringify(lock));

execSync('npm ci --no-audit --no-fund --cache /tmp/npm', { stdio: 'inherit' });
