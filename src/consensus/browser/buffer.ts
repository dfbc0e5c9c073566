import { Buffer } from 'buffer/index.js';

// This file must be evaluated before the rest of consensus/, which uses Node's global Buffer without importing it.
globalThis.Buffer = Buffer as unknown as typeof globalThis.Buffer;
