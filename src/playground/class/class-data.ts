import { randomBytes, randomInt } from 'node:crypto';
import { existsSync, rmSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { userFilesIn } from '../../cli/files/system-files.js';
import { loadConfig } from '../../node/config/load-config.js';
import { CliError, EXIT } from '../../cli/exit.js';
import { makeOutDirectory, writeOut } from '../../cli/files/out-file.js';

/** It makes a directory one of a class. */
const FILE = 'class.toml';
/** Without letters and digits that look alike. */
const CODE_LETTERS = '23456789ABCDEFGHJKMNPQRSTUVWXYZ';
const CODE_LENGTH = 4;
/** What else a cluster keeps beside the data of its nodes. */
const OF_CLUSTER = ['certs', 'chains'];

/** The data of one class: a directory, a network with a name, and the code with which phones join. */
export class ClassData {
  private constructor(
    readonly directory: string,
    readonly network: string,
    readonly code: string,
    private readonly isNew: boolean,
  ) {}

  /**
   * Makes a new one, or opens that of an earlier lesson.
   * @param directory by default a new one in data.
   * @throws CliError when other data is there, or nothing can be written.
   */
  static open(directory?: string): ClassData {
    const name = `class-${new Date().toISOString().slice(0, 10)}-${randomBytes(3).toString('hex')}`;
    const path = directory ?? join('data', name);
    const file = join(path, FILE);
    if (existsSync(file)) {
      const config = loadConfig({ path: file, env: { MINICHAIN_NODE_NODE_ID: 'class' } });
      return new ClassData(path, config.network.name, config.class.code ?? newCode(), false);
    }
    if (existsSync(path) && userFilesIn(path).length > 0) {
      const hint = 'name an empty directory, a new one, or that of an earlier class';
      throw new CliError(`${path} holds something else than a class: ${hint}`, EXIT.usage);
    }
    makeOutDirectory(path);
    const code = newCode();
    const about = `# The network of a class. Its blocks lie beside this file.\n# minichain cluster --class --data-dir DIRECTORY opens it again.\n`;
    writeOut(file, `${about}[network]\nname = "${name}"\n[class]\ncode = "${code}"\n`);
    return new ClassData(path, name, code, true);
  }

  /** Takes back what `open` has made, if no node has begun there. @returns whether it has. */
  removeUnused(): boolean {
    return this.isNew && userFilesIn(this.directory).join() === FILE && this.remove([]);
  }

  /**
   * Deletes what a cluster has made here, and nothing else.
   * @param nodeDirectories where its nodes have their data.
   * @returns whether all is gone, apart from files of the operating system.
   */
  remove(nodeDirectories: readonly string[]): boolean {
    for (const path of [...nodeDirectories, ...[...OF_CLUSTER, FILE].map((name) => join(this.directory, name))]) {
      rmSync(path, { recursive: true, force: true });
    }
    try {
      rmdirSync(this.directory);
      return true;
    } catch {
      // Somebody has put something there, or the folder is a mount point.
      return !existsSync(this.directory) || userFilesIn(this.directory).length === 0;
    }
  }
}

function newCode(): string {
  return Array.from({ length: CODE_LENGTH }, () => CODE_LETTERS[randomInt(CODE_LETTERS.length)]).join('');
}
