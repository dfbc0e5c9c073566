import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename } from 'node:path';

interface Tool {
  /** The Debian package that provides the tool. */
  readonly package: string;
  /**
   * A shell command that succeeds if the tool works. Finding the tool in PATH is not enough, because on macOS some
   * tools exist only as stubs.
   */
  readonly check: string;
}

const program = (name: string, check = `${name} --version`): Tool => ({ package: name, check });

/** .ci/install-tools unpacks syslog-ng here, because its package conflicts with rsyslog. */
const UNPACKED_SYSLOG_NG = '/opt/minichain-syslog-ng/syslog-ng';
export const SYSLOG_NG = existsSync(UNPACKED_SYSLOG_NG) ? UNPACKED_SYSLOG_NG : '/usr/sbin/syslog-ng';

/** Tools that tests run and that a machine with only Node.js may lack. */
export const TOOLS = {
  '7z': { package: 'p7zip-full', check: '7z i' },
  bash: program('bash'),
  bsdtar: { package: 'libarchive-tools', check: 'bsdtar --version' },
  bwrap: { package: 'bubblewrap', check: 'bwrap --unshare-all --ro-bind / / --proc /proc true' },
  cc: { package: 'gcc libc6-dev', check: "echo '#include <stdio.h>' | cc -E -" },
  curl: program('curl'),
  fish: program('fish'),
  git: program('git'),
  go: {
    package: 'golang-go golang-golang-x-mod-dev',
    check: 'go version && ls /usr/share/gocode/src/golang.org/x/mod',
  },
  // Running a source file needs the compiler, which a Java runtime alone lacks.
  java: { package: 'default-jdk-headless', check: "java --list-modules | grep -E '^jdk.compiler@(1[7-9]|[2-9][0-9])'" },
  journalctl: { package: 'systemd', check: 'journalctl --version' },
  jq: program('jq'),
  // The check rejects kubectl before 1.24, which does not report its kustomize version. That matters because older
  // kustomize versions do not support components.
  kubectl: { package: 'kubernetes-client', check: "kubectl version --client | grep 'Kustomize Version'" },
  libfaketime: program('libfaketime', 'ls /usr/lib/*/faketime/libfaketimeMT.so.1'),
  nginx: program('nginx', '/usr/sbin/nginx -v'),
  nsenter: { package: 'util-linux', check: 'nsenter --version' },
  openssl: program('openssl', 'openssl version'),
  ps: { package: 'procps', check: 'ps -A -o pid,ppid' },
  python3: program('python3'),
  // Debian's Python packages work only with /usr/bin/python3, even if another Python is installed.
  'python3-cryptography': program('python3-cryptography', "/usr/bin/python3 -c 'import cryptography'"),
  'python3-opentimestamps': program(
    'python3-opentimestamps',
    "/usr/bin/python3 -c 'import opentimestamps, bitcoin.rpc'",
  ),
  rsyslogd: { package: 'rsyslog', check: '/usr/sbin/rsyslogd -v' },
  script: { package: 'bsdutils', check: 'script -qc true /dev/null' },
  setsid: { package: 'util-linux', check: 'setsid --version' },
  sqlite3: program('sqlite3', `sqlite3 :memory: "SELECT '{}'->>'a'"`),
  'ssh-keygen': { package: 'openssh-client', check: 'ssh -V' },
  'syslog-ng': { package: 'syslog-ng-core syslog-ng-mod-http', check: `${SYSLOG_NG} --version | grep -w http` },
  'systemd-journal-remote': program('systemd-journal-remote', '/lib/systemd/systemd-journal-remote --version'),
  'systemd-nspawn': { package: 'systemd-container', check: 'systemd-nspawn --version' },
  tmux: program('tmux', 'tmux -V'),
  unzip: program('unzip', 'unzip -v'),
  zip: program('zip', 'zip -h'),
  zsh: program('zsh'),
} satisfies Record<string, Tool>;

type ToolName = keyof typeof TOOLS;

/** The status of a suite's prerequisite. */
export interface Need {
  readonly isMissing: boolean;
  /**
   * A suffix for the suite's title that says why the suite is skipped, or an empty string. run-summary.ts prints these
   * reasons when the run ends.
   */
  readonly note: string;
}

/**
 * Describes a prerequisite that is not a package.
 * @param reason why the tests are skipped if the prerequisite is not met.
 */
export function need(isMet: boolean, reason: string): Need {
  return { isMissing: !isMet, note: isMet ? '' : ` (skipped: ${reason})` };
}

export const linux = need(process.platform === 'linux', 'only Linux can do this');

/**
 * Checks that these tools are installed, so that a suite can be skipped if any is missing. The call also makes the
 * tools available in PATH. A test file cannot run a tool that it has not declared this way (see hidden-tools.ts), so a
 * missing tool causes a skip and never a failure.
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

/** Name prefix of the directory that hidden-tools.ts creates, which has one subdirectory per tool. */
export const HIDING_PREFIX = 'minichain-hidden-tools-';

function pathWith(names: readonly string[]): string {
  const isHiding = (directory: string): boolean =>
    directory.includes(`/${HIDING_PREFIX}`) && names.includes(basename(directory));
  return process.env['PATH']!.split(':')
    .filter((directory) => !isHiding(directory))
    .join(':');
}
