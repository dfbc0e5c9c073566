import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { run } from '../support/cli-rig.js';
import { LAUNCHER } from '../support/launcher.js';
import { needOf } from '../support/programs.js';
import { scaled } from '../support/scale.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { waitFor } from '../support/wait.js';

const need = needOf('python3', 'setsid');
const isolation = needOf('python3', 'bwrap');

const MINE = `head, target = bytes.fromhex(work["header"])[:76], bytes.fromhex(work["shareTarget"])[::-1]
    for nonce in range(2**32):
        if sha256(sha256(head + nonce.to_bytes(4, "little")).digest()).digest()[::-1] <= target:
            answer = post("/found", {"id": guest, "work": work["work"], "nonce": nonce})
            if answer["kind"] == "too-weak": sys.exit(answer["detail"])
            if answer["kind"] != "share": return`;
const SELFISH = `global own, others
    own, others = (own + 1, others) if event["found"] == "you" else (own, others + 1)
    action = "give-up" if own < others else "publish" if others > 0 and own - others <= 1 else "keep"
    if action != "keep" and own != others: own = others = 0
    return action
own = others = 0`;

/** Runs `minichain assignment`, and checks that it leaves no temporary files behind. */
async function assignment(cwd: string, ...args: string[]): Promise<{ code: unknown; text: string }> {
  const env = { ...process.env, TMPDIR: temporaryDirectory() };
  const result = await new Promise<{ code: unknown; text: string }>((done) => {
    const command = [LAUNCHER, 'assignment', ...args];
    execFile(process.execPath, command, { cwd, env }, (error, out, err) =>
      done({ code: error?.code ?? 0, text: out + err }),
    );
  });
  expect(readdirSync(env.TMPDIR).filter((name) => name.startsWith('minichain'))).toEqual([]);
  return result;
}

/** Writes the handout, and fills the gap in its starter program with `code`. */
async function solve(name: string, code: string, folder = join(temporaryDirectory(), 'Meine Lösung')): Promise<string> {
  await run(['assignment', name, '--out', folder]);
  const file = join(folder, name === 'selfish-miner' ? 'selfish.py' : 'mine.py');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/raise NotImpl.*|return "publish".*/, code));
  return folder;
}

it('lists the assignments, hands one out, and never overwrites a solution', async () => {
  const home = temporaryDirectory();
  expect((await run(['assignment'])).out).toMatch(/^mine-your-name .*\nselfish-miner /);
  await assignment(home, 'selfish-miner');
  expect(readdirSync(join(home, 'selfish-miner')).sort()).toEqual(['README.md', 'selfish.py']);
  expect(await assignment(home, 'selfish-miner')).toEqual({ code: 1, text: expect.stringContaining('already exists') });
});

it.each([
  [['--trust-programs'], '--trust-programs needs --mark-all'],
  [['--mark', 'true', '--out', 'marks.csv'], 'only --mark-all writes marks to --out'],
])('refuses %j, which it would have to ignore', async (args, message) => {
  const { code, err } = await run(['assignment', 'selfish-miner', ...args]);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
});

describe.skipIf(isolation.isMissing)(`marking a class${isolation.note}`, () => {
  it('writes a table for a class with one correct and two incorrect miners', async () => {
    const home = temporaryDirectory();
    await solve('mine-your-name', MINE, join(home, 'class/Müller, Ada'));
    await solve('mine-your-name', MINE.replace('"little"', '"big"'), join(home, 'class/=big'));
    await solve('mine-your-name', MINE.replace(/return$/, 'sys.exit()'), join(home, 'class/once'));
    expect(await assignment(home, 'mine-your-name', '--mark-all', 'class', '--seconds', '100')).toMatchObject({
      code: 0,
    });
    expect(readFileSync(join(home, 'marks.csv'), 'utf8').trim().split('\r\n')).toEqual([
      'folder,points,passed,reasons,status,identical,program,notes,log',
      expect.stringMatching(/^"'=big",2,no,.*its hash is too high.*byte order/),
      expect.stringMatching(/^"Müller, Ada",10,yes,"It joined as ""Your name""/),
      expect.stringMatching(/^"once",5,no,.*accepted 1 block from it, and 3 are needed/),
    ]);
  });

  /** Marks a class, and returns the exit code, the output and the rows of marks.csv. */
  async function markAll(name: string, files: Record<string, string>, ...args: string[]) {
    const home = temporaryDirectory();
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(home, 'class', path)), { recursive: true });
      writeFileSync(join(home, 'class', path), content);
    }
    const result = await assignment(home, name, '--mark-all', 'class', ...args);
    return { ...result, rows: readFileSync(join(home, 'marks.csv'), 'utf8').trim().split('\r\n').slice(1) };
  }

  it.each([
    ['mine-your-name', 'mine.py'],
    ['selfish-miner', 'selfish.py'],
    ['own-node', 'my_node.py'],
  ])('does not mark a program for %s that gives no valid answer', async (name, file) => {
    const { code, rows } = await markAll(name, { [`ada/${file}`]: 'import absent', [`bob/${file}`]: 'print("Hi")' });
    expect([code, ...rows]).toEqual([
      1,
      expect.stringMatching(/^"ada",,,"not marked: it gave no valid answer.*No module named 'absent'/),
      expect.stringMatching(/^"bob",,,"not marked: it gave no valid answer/),
    ]);
  });

  it('gives 0 points to programs that answer once, from a subfolder or through a script', async () => {
    const once = 'input(); print(\'{"action": "keep"}\'); input()';
    const { code, rows } = await markAll('selfish-miner', {
      'ada/src/selfish.py': 'exec(open("../lib/once.txt").read())',
      'ada/lib/once.txt': once,
      'bob/run.sh': 'files=(main.py)\r\npython3 "${files[0]}"\r\n',
      'bob/main.py': once,
    });
    expect([code, ...rows]).toEqual([
      0,
      ...['ada', 'bob'].map((name) => expect.stringMatching(`^"${name}",0,no,"At block 2`)),
    ]);
  });

  it("gives the selfish miner's share and the formula's as numbers", async () => {
    const folder = await solve('selfish-miner', '$&');
    const files = { 'ada/selfish.py': readFileSync(join(folder, 'selfish.py'), 'utf8') };
    const { text } = await markAll('selfish-miner', files, '--json', '--seed', '1', '--seconds', '110');
    expect(JSON.parse(text.split('\n')[0]!)).toMatchObject({
      status: 'marked',
      alpha: 0.4,
      share: expect.closeTo(0.4, 1),
      formulaShare: expect.closeTo(0.4837, 4),
    });
  });

  const java = needOf('java');
  it.skipIf(java.isMissing)(`runs Java in both ways that the handout advises${java.note}`, async () => {
    const node = (answer: string): string => `public class MyNode {
      public static void main(String[] args) {
        for (var in = new java.util.Scanner(System.in); in.hasNextLine(); in.nextLine()) System.out.println(${answer});
      }
    }`;
    const { code, rows } = await markAll('own-node', {
      'ada/MyNode.java': `class Start { static String text = "["; }\n${node('Start.text + End.text')}`,
      'ada/End.java': 'class End { static String text = "]"; }',
      'bob/MyNode.java': `package course;\n${node('"[]"')}`,
    });
    const ran = expect.stringContaining(',0,no,"stage 1 failed: expected ""pong""');
    expect([code, ...rows]).toEqual([0, ran, ran]);
  });
});

describe.skipIf(need.isMissing)(`marking${need.note}`, () => {
  it("names a miner's wrong work id, even if the program ignores the response", async () => {
    const code = 'post("/found", {"id": guest, "work": work["header"], "nonce": 1}); sys.exit()';
    const { text } = await assignment(
      await solve('mine-your-name', code),
      'mine-your-name',
      '--mark',
      'python3 mine.py',
    );
    expect(text).toMatch(/work\s+id\s+is\s+unknown.*2 of 10 points/s);
    expect(text).not.toMatch(/byte\s+order/);
  });

  const miners: [string, string, number, RegExp][] = [
    ['a correct selfish miner', SELFISH, 0, /got 4[78]\.\d %.*10 of 10 points, passed/s],
    ['the honest starter', '$&', 1, /got (39|40)\.\d %.*2 of 10 points/s],
    ['a miner that waits until its lead is gone', SELFISH.replace('<= 1', '<= 0'), 1, /2 of 10 points/],
  ];
  it.each(scaled(miners.slice(0, 2), miners))('marks %s', async (_, code, exit, expected) => {
    const args = ['--mark', 'python3 selfish.py', '--seed', '1', '--seconds', '110'];
    const result = await assignment(await solve('selfish-miner', code), 'selfish-miner', ...args);
    expect(result).toEqual({ code: exit, text: expect.stringMatching(expected) });
  });

  it("--live leaves real nodes with the chain that follows from the program's decisions", async () => {
    const folder = await solve('selfish-miner', SELFISH);
    const { code, text } = await assignment(folder, 'selfish-miner', '--live', '--seed', '7', '--seconds', '10');
    const wins = [...text.matchAll(/(\d+):(\d+) {2}publish/g)].filter(([, own, others]) => own !== others);
    expect([code, wins.length > 0], text).toEqual([0, true]);
    expect(text).toContain(`It mined ${wins.reduce((sum, [, own]) => sum + Number(own), 0)} of the`);
  });

  const failures: [string, string, number, RegExp][] = [
    ['does not start', 'no-such-program', 60, /it did not start: .*no-such-program/],
    ['never responds', 'sleep 600', 1, /it did nothing for 20 seconds.*line\s+break.*flush/s],
    ['prints nonsense', 'echo hello; sleep 600', 60, /it printed `hello`, not \{"action".*standard\s+error/s],
  ];
  const longFailures: typeof failures = [
    ['prints endlessly', 'cat /dev/zero', 1, /1 second of CPU time/],
    ['fills the disk', 'for n in 1 2 3; do head -c 70000000 /dev/zero >$n; done; sleep 600', 60, /more than 200 MB/],
  ];
  it.each([...failures, ...scaled([], longFailures)])(
    'explains the failure of a program that %s',
    async (_, command, seconds, expected) => {
      const folder = temporaryDirectory();
      const result = await assignment(folder, 'selfish-miner', '--mark', command, '--seconds', String(seconds));
      expect([result, readdirSync(folder)]).toEqual([{ code: 1, text: expect.stringMatching(expected) }, []]);
    },
  );

  it('kills child processes, including one that has left the process group', async () => {
    const file = join(temporaryDirectory(), 'pids');
    const child = `sh -c 'echo $$ >>${file}; exec sleep 600'`;
    const command = `${child} & setsid ${child} & until [ "$(wc -l <${file})" = 2 ]; do sleep 0.1; done`;
    await assignment(temporaryDirectory(), 'selfish-miner', '--mark', command);
    const pids = readFileSync(file, 'utf8').trim().split('\n');
    expect(pids).toHaveLength(2);
    await waitFor('the children have exited', () => pids.every((pid) => !existsSync(`/proc/${pid}/exe`)));
  });
});
