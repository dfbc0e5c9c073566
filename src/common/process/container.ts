import { existsSync } from 'node:fs';

/** Docker and Podman create these files in every container. */
const CONTAINER_FILES = ['/.dockerenv', '/run/.containerenv'];

export function isInContainer(): boolean {
  return CONTAINER_FILES.some((path) => existsSync(path));
}
