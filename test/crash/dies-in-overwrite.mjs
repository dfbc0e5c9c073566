// Preload this to kill the process halfway through its first overwrite of more than one byte.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { writeSync } = fs;
fs.writeSync = (handle, bytes, start, length, position) => {
  if (typeof position !== 'number' || length === 1) return writeSync(handle, bytes, start, length, position);
  writeSync(handle, bytes, start, length >> 1, position);
  return process.kill(process.pid, 'SIGKILL');
};
syncBuiltinESMExports();
