// A browser cannot load libsodium, so the tab's nodes keep verifying signatures with crypto.ts.
import type * as libsodium from '../../../node/base/signatures/libsodium.js';

export const useLibsodium: typeof libsodium.useLibsodium = () => {};
