// Replaces api/http/page.ts and api/http/openapi.ts. No browser can navigate to a node in the tab.
import type * as openApi from '../../../node/api/http/openapi.js';
import type * as page from '../../../node/api/http/page.js';

export const servePage: typeof page.servePage = () => undefined;
export const serveOpenApi: typeof openApi.serveOpenApi = () => undefined;
