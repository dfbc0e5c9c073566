// Replaces client/http/node-fetch.ts. A worker's `fetch` already leads to the tab's nodes (workers/globals.ts).
import type * as original from '../../../client/http/node-fetch.js';

export const nodeFetch: typeof original.nodeFetch = (address, init) => fetch(address, init as RequestInit);
export const defaultFetch: typeof original.defaultFetch = (address, init) => fetch(address, init);
