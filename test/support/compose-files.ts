import { cpSync } from 'node:fs';
import { join } from 'node:path';

const FILES = ['docker-compose.yml', '.env', 'config', 'deploy', 'minichain', 'scripts/from-image.sh'];

/** Copies what Compose and ./minichain need. The copy has no dist/, so ./minichain runs the image's program. */
export function copyComposeFiles(directory: string): void {
  for (const file of FILES) cpSync(file, join(directory, file), { recursive: true });
}
