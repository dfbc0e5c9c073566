import { Buffer } from './corrected-buffer.js';

// This file must be evaluated before the rest of consensus/, which uses Node's global Buffer without importing it.
// Under Node.js, where unit tests load the page's modules, the real one stays.
globalThis.Buffer ??= Buffer;
