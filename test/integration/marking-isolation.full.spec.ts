import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { shellQuote } from '../../src/common/text/shell-quote.js';
import { LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const need = needOf('bwrap', 'python3');

function put(path: string, content: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o755 });
  return path;
}

/** Marks the folder `class` in `cwd` from a shell that has a file open, and returns the exit code and all output. */
function markAll(cwd: string, env: NodeJS.ProcessEnv, ...args: string[]): Promise<{ code: unknown; text: string }> {
  const command = [process.execPath, LAUNCHER, 'assignment', 'selfish-miner', '--mark-all', 'class', '--json', ...args];
  return new Promise((done) => {
    execFile(
      'bash',
      // On a socket, bash may take itself for a remote shell, and let ~/.bashrc change PATH.
      ['--norc', '-c', 'exec "$@" 200<.', 'bash', ...command],
      { cwd, env: { ...process.env, ...env } },
      (error, out, err) => done({ code: error?.code ?? 0, text: out + err }),
    );
  });
}

/** Returns a PATH in which `name` is this shell script. */
function pathWith(name: string, script: string): string {
  return `${dirname(put(join(temporaryDirectory(), name), `#!/bin/sh\n${script}\n`))}:${process.env['PATH']}`;
}

it("marks nothing without isolation, and prints the container's command for this class", async () => {
  const home = temporaryDirectory();
  const ran = join(home, 'ran');
  put(
    join(home, 'class/ada/run.sh'),
    `echo "$GRADEBOOK" >${shellQuote(ran)}; echo '{"action": "keep"}'; read a; read b`,
  );
  const env = { PATH: pathWith('bwrap', 'echo no namespaces >&2; exit 1'), GRADEBOOK: 'secret' };
  const { code, text } = await markAll(home, env, '--mark', 'sh run.sh');
  expect([code, readdirSync(home)]).toEqual([1, ['class']]);
  expect(text).toMatch(
    /docker run .*class:\/class\/class:ro.*selfish-miner --mark 'sh run.sh' --json .*--trust-programs/s,
  );

  expect(await markAll(home, env, '--mark', 'sh run.sh', '--trust-programs')).toMatchObject({ code: 0 });
  expect(readFileSync(ran, 'utf8')).toBe('secret\n');
});

describe.skipIf(need.isMissing)(`an isolated program${need.note}`, () => {
  it("uses the teacher's Python, and reaches nothing else of the teacher's", async () => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    // The class is inside the Python installation, which the program can read.
    const python = temporaryDirectory();
    execFileSync('python3', ['-m', 'venv', '--without-pip', python]);
    const home = join(python, 'lib/course');
    const files = {
      zoe: put(join(home, 'class/zoe/selfish.py'), 'pass'),
      marks: join(home, 'marks.csv'),
      notes: put(join(python, 'notes.txt'), 'secret'),
    };
    put(
      join(home, 'class/adam/selfish.py'),
      `import os, socket, sys
acts = {name: lambda path=path: open(path).read() for name, path in ${JSON.stringify(files)}.items()}
acts["install"] = lambda: open(sys.prefix + "/lib/new", "w")
acts["variable"] = lambda: os.environ["GRADEBOOK"]
acts["network"] = lambda: socket.create_connection(("127.0.0.1", ${(server.address() as AddressInfo).port}))
acts["process"] = lambda: os.kill(${process.pid}, 0)
acts["descriptor"] = lambda: os.listdir(200)
acts["own-folder"] = lambda: open("selfish.py", "a")
def works(act):
    try: act(); return True
    except (OSError, KeyError): return False
sys.exit("<%s: %s>" % (os.path.basename(sys.prefix), " ".join(name for name in acts if works(acts[name]))))`,
    );
    const env = { PATH: `${python}/bin:${process.env['PATH']}`, GRADEBOOK: 'secret' };
    const name = python.split('/').at(-1);
    expect(await markAll(home, env)).toEqual({ code: 1, text: expect.stringContaining(`<${name}: own-folder>`) });
    expect((await markAll(home, env, '--trust-programs')).text).toContain(
      `<${name}: zoe marks notes install variable network process descriptor own-folder>`,
    );
  });

  it('imports the packages of `pip install --user`, and sees nothing beside them', async () => {
    const home = temporaryDirectory();
    const env = { HOME: home };
    const options = { env: { ...process.env, ...env }, encoding: 'utf8' } as const;
    const site = execFileSync('python3', ['-m', 'site', '--user-site'], options).trim();
    put(join(site, 'course_tools.py'), 'NAME = "tools"');
    const notes = JSON.stringify(put(join(home, '.local/share/notes.txt'), 'secret'));
    put(
      join(home, 'class/ada/selfish.py'),
      `import course_tools, os, sys\nsys.exit("<%s %s>" % (course_tools.NAME, os.path.exists(${notes})))`,
    );
    expect((await markAll(home, env)).text).toContain('<tools False>');
  });

  it('is not marked if its isolation fails', async () => {
    const home = temporaryDirectory();
    put(join(home, 'class/ada/selfish.py'), 'pass');
    const bwrap = execFileSync('sh', ['-c', 'command -v bwrap'], { encoding: 'utf8' }).trim();
    const script = `case "$*" in *selfish.py*) echo no namespaces >&2; exit 1;; esac; exec ${shellQuote(bwrap)} "$@"`;
    const { code, text } = await markAll(home, { PATH: pathWith('bwrap', script) });
    expect([code, text]).toEqual([1, expect.stringMatching(/"points":null.*could not be isolated \(no namespaces\)/)]);
  });

  it('is not run with an interpreter that works only outside the sandbox', async () => {
    const home = temporaryDirectory();
    put(join(home, 'class/ada/selfish.py'), 'pass');
    const library = put(join(home, 'library'), '');
    const python = put(join(home, 'python/bin/python3'), `#!/bin/sh\ncat ${shellQuote(library)} && echo "$0"`);
    const { code, text } = await markAll(home, { PATH: `${dirname(python)}:${process.env['PATH']}` });
    expect([code, existsSync(join(home, 'marks.csv'))]).toEqual([1, false]);
    expect(text).toContain('bubblewrap cannot run python3');
  });
});
