// The copy of the image's program, which ./minichain runs in a clone that is not built.
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VERSION } from '../../src/common/version.js';
import { startChild } from '../support/child.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';
import { UnbuiltClone } from './unbuilt-clone.js';

const MACH_O = 0xfeedfacf;
const CPU_TYPES = { arm64: 0x0100000c, x86_64: 0x01000007 };

function copiesOf({ project }: UnbuiltClone): string[] {
  const folder = join(project.directory, '.image');
  return existsSync(folder) ? readdirSync(folder) : [];
}

describeWithEngine("the copy of the image's program", () => {
  it('survives an interruption and a race, and is replaced with the image', async () => {
    const clone = await UnbuiltClone.create('copy');
    const interrupted = startChild('./minichain', ['--version'], { cwd: clone.project.directory, env: clone.env });
    await expect.poll(() => copiesOf(clone), { timeout: 60_000, interval: 10 }).not.toEqual([]);
    process.kill(-interrupted.process.pid!, 'SIGKILL');
    await interrupted.code;

    const versions = await Promise.all([1, 2].map(() => clone.succeed('./minichain --version')));
    expect(versions).toEqual([`${VERSION}\n`, `${VERSION}\n`]);
    const complete = (): string[] => copiesOf(clone).filter((name) => !name.startsWith('.'));
    const [first] = complete();

    const tag = `minichain:${clone.project.name}`;
    const change = `FROM ${imageUnderTest()}\nUSER 0\nRUN echo 'console.log("changed")' >/app/scripts/minichain.mjs`;
    await clone.succeed(`docker build --quiet --tag ${tag} - <<'END'\n${change}\nEND`);
    onTestFinished(() => clone.project.run(`docker image rm ${tag}`).then(() => {}));
    expect(await clone.succeed(`MINICHAIN_IMAGE=${tag} ./minichain --version`)).toBe('changed\n');
    expect(complete()).toEqual([expect.not.stringContaining(first!)]);
  });

  it('is renewed only if it is incomplete or the layers change, and runs without Docker', async () => {
    const clone = await UnbuiltClone.create('renewed');
    const version = (before: string): Promise<string> => clone.succeed(`${before} ./minichain --version`);
    expect(await version('chmod -x scripts/from-image.sh &&')).toBe(`${VERSION}\n`);
    const stopped = 'DOCKER_HOST=unix://$PWD/absent.sock';
    await clone.succeed('rm -r .image/*/dist');
    expect((await clone.run(`${stopped} ./minichain --version`)).text).toContain('Docker does not respond');
    expect(await version('')).toBe(`${VERSION}\n`);

    const tag = `minichain:${clone.project.name}`;
    await clone.succeed(`docker build --quiet --tag ${tag} - <<'END'\nFROM ${imageUnderTest()}\nLABEL new=id\nEND`);
    onTestFinished(() => clone.project.run(`docker image rm ${tag}`).then(() => {}));
    const sign = join(clone.project.directory, '.image', copiesOf(clone)[0]!, 'same-copy');
    writeFileSync(sign, '');
    await version(`MINICHAIN_IMAGE=${tag}`);
    expect(existsSync(sign)).toBe(true);
    expect([await version(stopped), await version('rm programs/docker &&')]).toEqual([`${VERSION}\n`, `${VERSION}\n`]);
  });

  it('names Git Bash as the cause', async () => {
    const clone = await UnbuiltClone.create('git-bash');
    await clone.succeed("rm programs/uname; echo 'echo MINGW64_NT-10.0' >programs/uname && chmod +x programs/uname");
    expect(await clone.run('./minichain --version')).toEqual({ code: 1, text: expect.stringContaining('Git Bash') });
  });

  it('does not end up in the output of `docker compose up`', async () => {
    const clone = await UnbuiltClone.create('attached');
    const { name, directory, variables } = clone.project;
    // Compose puts these labels on an image that it builds.
    const labels = `com.docker.compose.project=${name} com.docker.compose.service=node1`;
    const tag = `minichain:${name}`;
    await clone.succeed(`docker build --quiet --tag ${tag} - <<'END'\nFROM ${imageUnderTest()}\nLABEL ${labels}\nEND`);
    onTestFinished(() => clone.project.run(`docker image rm --force ${tag}`).then(() => {}));
    variables['MINICHAIN_IMAGE'] = tag;
    const up = startChild('docker', ['compose', 'up', 'node1'], { cwd: directory, env: clone.env });
    await expect.poll(() => up.output).toMatch(/^node1-1 +\|/m);

    expect(await clone.succeed('timeout 120 ./minichain --version')).toBe(`${VERSION}\n`);
    expect(up.output.includes('ustar'), 'Compose has printed a tar file').toBe(false);
  });

  it('runs in a renamed clone, whose path has a colon and a comma', async () => {
    const clone = await UnbuiltClone.create('renamed');
    await clone.succeed(`mkdir old && cp -R minichain scripts deploy .env ./*.yml old && old/minichain --version
      mv old "Week 1: a, b" && chown --reference=. . "Week 1: a, b"
      "Week 1: a, b/minichain" assignment own-node`);
    const { text } = await clone.run(`cd own-node && echo 'throw Error("ran " + 6 * 7)' >my_node.mjs
      "../Week 1: a, b/minichain" assignment own-node --mark "node my_node.mjs"`);
    expect(text).toContain('ran 42');
  });

  it('runs on a system without libatomic, also from a path with a colon', async () => {
    const clone = await UnbuiltClone.create('minimal');
    await clone.succeed(`mkdir old && cp -R minichain scripts deploy .env ./*.yml old && old/minichain --version
      mv old a:b && ln -s "${process.execPath}" system-node`);
    // In a user namespace, root could not enter the clone, which belongs to another user.
    const unshare = process.getuid?.() === 0 ? 'unshare -m' : 'unshare -rm';
    const withoutLibrary = (command: string): string =>
      `${unshare} sh -c 'mount --bind /dev/null /usr/lib/*/libatomic.so.1 && ${command}'`;
    expect((await clone.run(withoutLibrary('./system-node --version'))).text).toContain('libatomic.so.1');
    expect(await clone.succeed(withoutLibrary('env -i a:b/.image/*/bin/node -p 6*7'))).toBe('42\n');
  });

  it('suggests a container if it cannot start, without repeating a token', async () => {
    const clone = await UnbuiltClone.create('fallback');
    clone.project.variables['MINICHAIN_HTTP_WRITE_TOKEN'] = 'secret-of-the-nodes';
    await clone.succeed('docker compose up -d --wait node1 && ./minichain submit first');
    writeFileSync(join(clone.project.directory, '.image', copiesOf(clone)[0]!, 'bin/node'), '\x7fELF');

    const { code, text } = await clone.run('./minichain submit second --token secret-of-the-user');
    expect([code, text]).toEqual([1, expect.stringContaining('Your command has not run')]);
    expect(text).not.toContain('secret');

    // The clone only pretends to have used sudo.
    const [, sudo, form = ''] = /^ +(sudo )?(sh .*)$/m.exec(text)!;
    expect(sudo).toBe('sudo ');
    const inFolder = (command: string): string =>
      `mkdir -p notes && cd notes && echo third >entry.txt && ${form.replace('COMMAND', command)}`;
    expect(await clone.succeed(inFolder('submit --file entry.txt --wait'))).toContain('is in block');
    const outside = await clone.run(inFolder('submit --file ../data/entry.txt'));
    expect(outside).toEqual({ code: 2, text: expect.stringContaining('sees only the current folder') });
  });

  it.each(['arm64', 'x86_64'] as const)('has binaries for macOS on %s', async (cpu) => {
    const clone = await UnbuiltClone.create(`mac-${cpu}`);
    const { directory } = clone.project;
    await clone.succeed(`rm programs/uname
      echo '[ "$1" = -s ] && echo Darwin || echo ${cpu}' >programs/uname && chmod +x programs/uname`);
    expect((await clone.run('./minichain --version')).text).toContain('this computer cannot run the Node.js');

    const platform = `darwin-${cpu.replace('x86_64', 'x64')}`;
    const copy = join(directory, '.image', copiesOf(clone)[0]!);
    expect(existsSync(join(copy, 'dist/bundle/main.js'))).toBe(true);
    for (const file of [
      'bin/node',
      `node_modules/better-sqlite3/prebuilds/${platform}.node`,
      `node_modules/sodium-native/prebuilds/${platform}/sodium-native.node`,
    ]) {
      const binary = readFileSync(join(copy, file));
      expect([binary.readUInt32LE(0), binary.readUInt32LE(4)], file).toEqual([MACH_O, CPU_TYPES[cpu]]);
    }
  });
});
