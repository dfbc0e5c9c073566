import { cpSync } from 'node:fs';
import { join } from 'node:path';

const FILES = ['docker-compose.yml', '.env', 'deploy', 'minichain', 'scripts/in-container.sh'];

/** Copies what Compose and ./minichain need. The copy has no dist/, so ./minichain runs its commands in a container. */
export function copyComposeFiles(directory: string): void {
  for (const file of FILES) cpSync(file, join(directory, file), { recursive: true });
}
