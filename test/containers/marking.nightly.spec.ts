import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, inject, it, onTestFinished } from 'vitest';
import { fencesOf } from '../support/manual.js';
import { temporaryDirectory } from '../support/temp-dir.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';

const PROGRAM = `import json, os, sys, urllib.request
server, code = os.environ["ROOM"].split("/?r=")
body = json.dumps({"code": code, "name": "Adam"}).encode()
urllib.request.urlopen(urllib.request.Request(server + "/join", body, {"Content-Type": "application/json"}))
sys.exit("visible: %s" % [path for path in ["/class", "/marks", "/usr"] if os.path.exists(path)])`;

describeWithEngine('the marking image', () => {
  it("isolates a program under the manual's command, and lets it reach its room", { timeout: 300_000 }, () => {
    const image = `${inject('run')}-marking`;
    execFileSync('docker', ['build', '-q', '--build-arg', `IMAGE=${imageUnderTest()}`, '-t', image, 'deploy/marking']);
    onTestFinished(() => void execFileSync('docker', ['rmi', image]));
    const home = temporaryDirectory();
    mkdirSync(join(home, 'class/adam'), { recursive: true });
    writeFileSync(join(home, 'class/adam/mine.py'), PROGRAM);
    const { text } = fencesOf('docs/assignments.md').find((fence) => fence.text.startsWith('docker run'))!;
    const asRoot = process.getuid?.() === 0 ? '--cap-add SYS_ADMIN --cap-add NET_ADMIN' : '';
    execFileSync('sh', ['-c', text.replace('minichain-marking', `${asRoot} ${image}`)], { cwd: home });
    expect(readFileSync(join(home, 'marks.csv'), 'utf8')).toMatch(/"adam",2,no,.*visible: \['\/usr'\]/);
  });
});
