import { readdirSync } from 'node:fs';
import { PRIVATE_MARKER_NAME } from '../../src/log/common/records/private-record.js';

/** Lists a node's folder of private records, without its marker. */
export function namesBesideMarker(folder: string): string[] {
  return readdirSync(folder).filter((name) => !PRIVATE_MARKER_NAME.test(name));
}
