import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { userFilesIn } from '../../cli/kit/files/system-files.js';
import { loadConfig } from '../../node/base/config/load-config.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { makeOutDirectory, writeOut } from '../../cli/kit/files/out-file.js';
import { newRoomCode } from './in-node/room-code.js';

/** The presence of this file marks a directory as belonging to a class. */
const FILE = 'class.toml';
/** Directories that a cluster creates in addition to the data directories of its nodes. */
const CLUSTER_DIRECTORIES = ['certs', 'chains'];

/** The stored data of one class: its directory, its network name and the code with which phones join. */
export class ClassData {
  private constructor(
    readonly directory: string,
    readonly network: string,
    readonly code: string,
    private readonly isNew: boolean,
  ) {}

  /**
   * Creates the data of a new class, or opens the data of an earlier class.
   * @param directory defaults to a new directory under `data`.
   * @throws CliError if the directory contains other data or is not writable.
   */
  static open(directory?: string): ClassData {
    const name = `class-${new Date().toISOString().slice(0, 10)}-${randomBytes(3).toString('hex')}`;
    const path = directory ?? join('data', name);
    const file = join(path, FILE);
    if (existsSync(file)) {
      const config = loadConfig({ path: file, env: { MINICHAIN_NODE_NODE_ID: 'class' } });
      return new ClassData(path, config.network.name, config.class.code ?? newRoomCode(randomBytes), false);
    }
    if (existsSync(path) && userFilesIn(path).length > 0) {
      const hint = 'choose an empty or new directory, or the directory of an earlier class';
      throw new CliError(`${path} contains something other than a class: ${hint}`, EXIT.usage);
    }
    makeOutDirectory(path);
    const code = newRoomCode(randomBytes);
    const about = `# The network of a class. Its blocks are stored next to this file.\n# minichain cluster --class --data-dir DIRECTORY opens it again.\n`;
    writeOut(file, `${about}[network]\nname = "${name}"\n[class]\ncode = "${code}"\n`);
    return new ClassData(path, name, code, true);
  }

  /**
   * Deletes what `open` created, provided that no node has stored anything there.
   * @returns whether the data was deleted.
   */
  removeUnused(): boolean {
    return this.isNew && userFilesIn(this.directory).join() === FILE && this.remove([]);
  }

  /**
   * Deletes the files that a cluster created here, and nothing else.
   * @param nodeDirectories the data directories of the cluster's nodes.
   * @returns whether nothing remains apart from operating system files.
   */
  remove(nodeDirectories: readonly string[]): boolean {
    for (const path of [
      ...nodeDirectories,
      ...[...CLUSTER_DIRECTORIES, FILE].map((name) => join(this.directory, name)),
    ]) {
      rmSync(path, { recursive: true, force: true });
    }
    try {
      rmdirSync(this.directory);
      return true;
    } catch {
      // Deleting the directory fails if it contains other files or is a mount point.
      return !existsSync(this.directory) || userFilesIn(this.directory).length === 0;
    }
  }
}
