// Real log senders, configured with the text of docs/log/log-pipes.md. They never read or write the machine's own logs.
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startChild, type Child } from './child.js';
import { MINICHAIN } from './launcher.js';
import { fencesOf } from './manual.js';
import { SYSLOG_NG } from './programs.js';
import { temporaryDirectory } from './temp-dir.js';

export interface Sender {
  /** The history key of its records. */
  readonly key: string;
  readonly child: Child;
  send(lines: string): void;
  /** Extracts the original line from a stored record. */
  messageOf(record: string): string;
}

interface Target {
  readonly url: string;
  readonly token: string;
}

const MANUAL_URL = 'http://127.0.0.1:8091';
/** Each daemon follows one file per program. The recipes must select only `app`. */
const PROGRAMS = ['other-app', 'app'];

const recipe = (part: string): string =>
  fencesOf('docs/log/log-pipes.md').find(({ text }) => text.includes(part))!.text;

export function startOpenTelemetry(exporter: 'proto' | 'http', { url, token }: Target): Sender {
  const key = `app/otel-${exporter}`;
  const program = [
    readFileSync('examples/opentelemetry/audit.mjs', 'utf8')
      .replace('otlp-proto', `otlp-${exporter}`)
      .replace(MANUAL_URL, url)
      .replace('app/otel', key),
    "import { createInterface } from 'node:readline';",
    "createInterface({ input: process.stdin }).on('line', audit);",
  ];
  const env = { MINICHAIN_TOKEN: token };
  const child = startChild(process.execPath, ['--input-type=module', '--eval', program.join('\n')], { env });
  return {
    key,
    child,
    send: (lines) => void child.process.stdin.write(lines),
    messageOf: (record) => (JSON.parse(record) as { body: string }).body,
  };
}

/** Runs a copy of rsyslogd, because Ubuntu's AppArmor profile for /usr/sbin/rsyslogd denies it the tests' files. */
export function startRsyslogd(configPath: string, pidPath: string): Child {
  const copy = join(temporaryDirectory(), 'rsyslogd');
  copyFileSync('/usr/sbin/rsyslogd', copy);
  // Without this variable and processInternalMessages, rsyslogd sends its own messages to /dev/log.
  const env = { RSYSLOG_DFLT_LOG_INTERNAL: '1' };
  return startChild(copy, ['-n', '-f', configPath, '-i', pidPath], { env });
}

export function startRsyslog(directory: string, { url, token }: Target): Sender {
  const at = (name: string): string => join(directory, name);
  const send = createLogFiles(directory);
  const script = recipe('exec minichain submit').replace(
    'exec minichain',
    `export MINICHAIN_URL=${url} MINICHAIN_TOKEN=${token}\nexec ${MINICHAIN}`,
  );
  writeFileSync(at('log-to-minichain'), script, { mode: 0o755 });
  const configuration = [
    `global(workDirectory="${directory}" processInternalMessages="on" maxMessageSize="64k")`,
    'module(load="imfile")',
    ...PROGRAMS.map((name) => `input(type="imfile" file="${at(name)}" tag="${name}:")`),
    recipe('omprog').replace('/usr/local/bin', directory).replace('/var/log', directory),
  ];
  writeFileSync(at('conf'), configuration.join('\n'));
  const child = startRsyslogd(at('conf'), at('pid'));
  return { key: 'app/syslog', child, send, messageOf: (record) => record.replace(/^\S+ \S+ app:/, '') };
}

export function startSyslogNg(directory: string, { url, token }: Target): Sender {
  const at = (name: string): string => join(directory, name);
  const send = createLogFiles(directory);
  const files = PROGRAMS.map(
    (name) => `file("${at(name)}" program-override("${name}") flags(no-parse) follow-freq(0.05));`,
  );
  const configuration = [
    '@version: 3.38',
    `source s_src { ${files.join(' ')} };`,
    recipe('disk-buffer').replace('TOKEN', token).replace(MANUAL_URL, url).replace('/var/lib/syslog-ng', directory),
  ];
  writeFileSync(at('cfgfile'), configuration.join('\n'));
  const paths = ['cfgfile', 'persist-file', 'pidfile', 'control'].map((name) => `--${name}=${at(name)}`);
  const child = startChild(SYSLOG_NG, ['--foreground', '--stderr', '--no-caps', ...paths], { env: {} });
  return {
    key: 'app/syslog-ng',
    child,
    send,
    messageOf: (record) => (JSON.parse(record) as { message: string }).message,
  };
}

/** Returns a function that appends to every program's file. */
function createLogFiles(directory: string): Sender['send'] {
  const append = (lines: string): void => PROGRAMS.forEach((name) => appendFileSync(join(directory, name), lines));
  mkdirSync(directory);
  append('');
  return append;
}
