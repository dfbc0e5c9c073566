// A clone's Compose project, as `docker compose config` describes its service `cli`.
import { isSameAddress, parseUrl } from '../../../client/http/node-url.js';
import type { Terminal } from '../output/terminal.js';

export interface Project {
  readonly name: string;
  readonly image: string;
  /** The addresses that Compose publishes for the three nodes. */
  readonly urls: readonly string[];
  readonly token: string | undefined;
}

interface Description {
  readonly name: string;
  readonly services: { readonly cli: { readonly image: string; readonly environment: Terminal['env'] } };
}

export function parseProject(json: string): Project {
  const { name, services } = JSON.parse(json) as Description;
  const { CLI_PUBLIC_URLS: urls, MINICHAIN_TOKEN: token } = services.cli.environment;
  // `docker compose config` doubles each dollar sign.
  return { name, image: services.cli.image, urls: urls?.split(',') ?? [], token: token?.replaceAll('$$', '$') };
}

/** Returns the project of a clone that is not built, whose ./minichain runs a copy of the image's program. */
export function projectOfCopy({ CLONE_PROJECT: json }: Terminal['env']): Project | undefined {
  return json ? parseProject(json) : undefined;
}

/** Returns the project's token if `address` is one of its nodes, which an overlay may have switched to HTTPS. */
export function tokenFor(address: string, project: Project | undefined): string | undefined {
  if (!project?.token) return undefined;
  try {
    const plain = parseUrl(address).url.replace(/^https:/, 'http:');
    return project.urls.some((url) => isSameAddress(url, plain)) ? project.token : undefined;
  } catch {
    // The client reports a bad address.
    return undefined;
  }
}
