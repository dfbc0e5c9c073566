import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, expect, inject, it } from 'vitest';
import { solutionWith } from '../own-node/solution.js';
import { fencesOf } from '../support/manual.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';

const PROGRAM = `import json, os, sys, urllib.request
server, code = os.environ["ROOM"].split("/?r=")
body = json.dumps({"code": code, "name": "Adam"}).encode()
urllib.request.urlopen(urllib.request.Request(server + "/join", body, {"Content-Type": "application/json"}))
sys.exit("visible: %s" % [path for path in ["/class", "/marks", "/usr"] if os.path.exists(path)])`;

/** These print nothing but [], so they start, and then fail at the first ping. */
const JAVASCRIPT = `import { createInterface } from 'node:readline';
for await (const line of createInterface({ input: process.stdin })) console.log('[]');`;
const JAVA = `public class MyNode {
  public static void main(String[] args) {
    for (var in = new java.util.Scanner(System.in); in.hasNextLine(); in.nextLine()) System.out.println("[]");
  }
}`;

describeWithEngine('the marking image', () => {
  const image = `${inject('run')}-marking`;

  beforeAll(() => {
    execFileSync('docker', ['build', '-q', '--build-arg', `IMAGE=${imageUnderTest()}`, '-t', image, 'deploy/marking']);
    return () => void execFileSync('docker', ['rmi', image]);
  });

  /** Marks the files with the manual's command, and returns marks.csv. */
  function mark(assignment: string, files: Record<string, string>): string {
    const home = temporaryDirectory();
    for (const [path, source] of Object.entries(files)) {
      mkdirSync(dirname(join(home, 'class', path)), { recursive: true });
      writeFileSync(join(home, 'class', path), source);
    }
    const { text } = fencesOf('docs/assignments.md').find((fence) => fence.text.startsWith('docker run'))!;
    const asRoot = process.getuid?.() === 0 ? '--cap-add SYS_ADMIN --cap-add NET_ADMIN' : '';
    const command = text.replace('minichain-marking', `${asRoot} ${image}`).replace('mine-your-name', assignment);
    execFileSync('sh', ['-c', command], { cwd: home });
    return readFileSync(join(home, 'marks.csv'), 'utf8');
  }

  it("isolates a program under the manual's command, and lets it reach its room", () => {
    expect(mark('mine-your-name', { 'adam/mine.py': PROGRAM })).toMatch(/"adam",2,no,.*visible: \['\/usr'\]/);
  });

  it('marks the course in the languages of all starters', () => {
    const marks = mark('own-node', {
      'ada/my_node.py': solutionWith(),
      'ben/my_node.mjs': JAVASCRIPT,
      'cem/MyNode.java': JAVA,
    });
    expect(marks).toContain('"ada",15,yes');
    for (const name of ['ben', 'cem'])
      expect(marks).toMatch(new RegExp(`"${name}",0,no,.*stage 1 failed: expected ""pong""`));
  });
});
