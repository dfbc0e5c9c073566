// Finds the installed software that an isolated program may read.
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ignoringErrors } from '../../common/ignoring-errors.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Has a link to this process's Node.js, whose own folder cannot be in PATH if its path has a colon. */
export const OWN_BIN = '/minichain-bin';

const SYSTEM = [
  '/{usr,bin,sbin,lib,lib32,lib64,nix/store}',
  '/etc/{alternatives,ld.so.*,passwd,group,hosts,nsswitch.conf,localtime,java*,python*,mono,php,R,crypto-policies}',
];
/** What an interpreter needs of the folder that it is installed in. The folder may also hold the user's own files. */
const INSTALLATION = '{bin,lib,lib64,libexec,include,conf,jre,release,pyvenv.cfg}';

/**
 * Each command prints where its interpreter is installed. PATH does not tell, because version managers such as pyenv
 * put scripts there. A virtual environment of Python has two locations: its own, and that of the Python that it uses.
 */
const INTERPRETERS = [
  {
    command: [
      'python3',
      '-Ic',
      'import os, sys; print(sys.prefix + "/bin/python3", os.path.realpath(sys.executable), sys.base_prefix + "/bin/python3", sep="\\n")',
    ],
    locate: (output: string): string[] => output.match(/^\/.*/gm) ?? [],
  },
  {
    command: ['node', '-p', 'process.execPath'],
    locate: (output: string): string[] => output.match(/^\/.*/gm) ?? [],
  },
  {
    command: ['java', '-XshowSettings:properties', '-version'],
    locate: (output: string): string[] =>
      [...output.matchAll(/java\.home = (.*?)(\/jre)?$/gm)].map(([, home]) => `${home}/bin/java`),
  },
] as const;

/** Prints the base folder of `pip install --user`, and the folder of its packages, if this Python uses them. */
const USER_PACKAGES = 'import site; site.ENABLE_USER_SITE and print(site.USER_BASE, site.USER_SITE, sep="\\n")';

export interface Software {
  readonly paths: readonly string[];
  /** The variables that the software needs. */
  readonly env: Environment;
  /** Commands that succeed if the interpreters work. */
  readonly checks: readonly (readonly string[])[];
}

export function findSoftware(env: Environment): Software {
  const found = INTERPRETERS.flatMap(({ command, locate }) => {
    const [name, ...args] = command;
    const { status, stdout, stderr } = spawnSync(name, args, { env, cwd: '/', encoding: 'utf8' });
    return status === 0 ? { command, files: locate(stdout + stderr) } : [];
  });
  const executables = [...found.flatMap(({ files }) => files), process.execPath].flatMap(
    (file) => ignoringErrors(() => join(realpathSync(dirname(file)), basename(file))) ?? [],
  );
  const home = ignoringErrors(() => realpathSync(env['HOME'] ?? '/')) ?? '/';
  const folders = [
    // /usr/bin comes last, or its interpreters would be chosen instead of those that the user has installed.
    ...executables.map(dirname).filter((folder) => folder !== '/usr/bin' && !folder.includes(':')),
    ...(process.execPath.includes(':') ? [OWN_BIN] : []),
    ...(env['PATH'] ?? '').split(':').filter((folder) => /^\/(usr|nix)\//.test(folder)),
    '/usr/bin',
    '/bin',
  ];
  const packages = userPackages(env);
  return {
    paths: [...globSync(SYSTEM), ...executables.flatMap((file) => installationOf(file, home)), ...packages.paths],
    env: { PATH: [...new Set(folders)].join(':'), LANG: 'C.UTF-8', ...packages.env },
    checks: found.map(({ command }) => command),
  };
}

function userPackages(env: Environment): Pick<Software, 'paths' | 'env'> {
  const { status, stdout } = spawnSync('python3', ['-c', USER_PACKAGES], { env, cwd: '/', encoding: 'utf8' });
  const [base, site] = status === 0 ? (stdout.match(/^\/.*/gm) ?? []) : [];
  if (base === undefined || site === undefined || !existsSync(site)) return { paths: [], env: {} };
  return { paths: [realpathSync(site)], env: { PYTHONUSERBASE: realpathSync(base) } };
}

function installationOf(executable: string, home: string): string[] {
  const prefix = dirname(dirname(executable));
  // The user's own scripts are in ~/bin and ~/.local/bin too.
  const isShared = basename(dirname(executable)) !== 'bin' || [home, join(home, '.local')].includes(prefix);
  const parts = isShared ? [executable.slice(prefix.length).replace(/^\//, ''), 'lib/{,lib}python*'] : INSTALLATION;
  return globSync(parts, { cwd: prefix }).map((part) => join(prefix, part));
}
