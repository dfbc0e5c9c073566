import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';

interface Tool {
  /** Debian's package that has it. */
  readonly package: string;
  /** A shell command that succeeds where the tool works. On a Mac some are there in name only. */
  readonly check: string;
}

const program = (name: string, check = `${name} --version`): Tool => ({ package: name, check });

/** What tests run and a machine with Node.js alone may not have. */
export const TOOLS = {
  bash: program('bash'),
  curl: program('curl'),
  fish: program('fish'),
  git: program('git'),
  go: {
    package: 'golang-go golang-golang-x-mod-dev',
    check: 'go version && ls /usr/share/gocode/src/golang.org/x/mod',
  },
  journalctl: { package: 'systemd', check: 'journalctl --version' },
  jq: program('jq'),
  // Before version 1.24 it does not say which kustomize it has, and the older ones know no components.
  kubectl: { package: 'kubernetes-client', check: "kubectl version --client | grep 'Kustomize Version'" },
  libfaketime: program('libfaketime', 'ls /usr/lib/*/faketime/libfaketimeMT.so.1'),
  nsenter: { package: 'util-linux', check: 'nsenter --version' },
  openssl: program('openssl', 'openssl version'),
  python3: program('python3'),
  // Debian's packages of Python are for Debian's Python, whatever other there is.
  'python3-cryptography': program('python3-cryptography', "/usr/bin/python3 -c 'import cryptography'"),
  'python3-opentimestamps': program(
    'python3-opentimestamps',
    "/usr/bin/python3 -c 'import opentimestamps, bitcoin.rpc'",
  ),
  rsyslogd: { package: 'rsyslog', check: '/usr/sbin/rsyslogd -v' },
  script: { package: 'bsdutils', check: 'script -qc true /dev/null' },
  setsid: { package: 'util-linux', check: 'setsid --version' },
  'ssh-keygen': { package: 'openssh-client', check: 'ssh -V' },
  'systemd-journal-remote': program('systemd-journal-remote', '/lib/systemd/systemd-journal-remote --version'),
  'systemd-nspawn': { package: 'systemd-container', check: 'systemd-nspawn --version' },
  tmux: program('tmux', 'tmux -V'),
  zsh: program('zsh'),
} satisfies Record<string, Tool>;

type ToolName = keyof typeof TOOLS;

/** What a suite needs to know of what it needs. */
export interface Need {
  readonly isMissing: boolean;
  /** For the title of the suite: skip-summary.ts prints the reason when the run ends. */
  readonly note: string;
}

/** A need that no package meets. @param reason why the tests are skipped where it is missing. */
export function need(isMet: boolean, reason: string): Need {
  return { isMissing: !isMet, note: isMet ? '' : ` (skipped: ${reason})` };
}

export const linux = need(process.platform === 'linux', 'only Linux can do this');

/**
 * Whether these tools are installed; suites that need one that is not are skipped. Each file of tests finds only the tools that
 * it has asked for here (hidden-tools.ts), so that none fails on a machine that lacks them.
 */
export function needOf(...names: readonly ToolName[]): Need {
  process.env['PATH'] = pathWith(names);
  const missing = names.filter((name) => spawnSync('sh', ['-c', TOOLS[name].check]).status !== 0);
  const packages = missing.map((name) => TOOLS[name].package).join(' ');
  const verb = missing.length === 1 ? 'is' : 'are';
  return need(
    missing.length === 0,
    `${missing.join(' and ')} ${verb} not installed (Debian: apt-get install ${packages})`,
  );
}

/** hidden-tools.ts has a directory of such a name, with one below it for each tool. */
export const HIDING_PREFIX = 'minichain-hidden-tools-';

function pathWith(names: readonly string[]): string {
  const isHiding = (directory: string): boolean =>
    directory.includes(`/${HIDING_PREFIX}`) && names.includes(basename(directory));
  return process.env['PATH']!.split(':')
    .filter((directory) => !isHiding(directory))
    .join(':');
}
