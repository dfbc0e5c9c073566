import { once } from 'node:events';
import { appendFileSync, cpSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { request, type IncomingMessage, type RequestOptions } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Status } from '../../src/node/api/ops/status-schemas.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { waitFor } from '../support/wait.js';

const SECRET = 'only for the owner of this folder';
const ENGLISH = 'src/common/languages/en.json';
/** The clone has a copy of the real build, which counts as outdated, as it does after a page file was saved. */
const BUILD = 'export const isOutdated = () => true;';

describe('`npm run start:dev`', () => {
  const directory = removableDirectory();
  const clone = join(directory.path, 'my clone');
  const portTaker = createServer();
  let cluster: ClusterProcess;
  let page: string;

  function write(file: string, text: string): void {
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    writeFileSync(join(clone, file), text);
  }

  /** Unlike fetch, this sends the path and the Host header as they are given. */
  async function ask(path: string, options: RequestOptions = {}, body?: string) {
    const sent = request(page, { path: encodeURI(path), agent: false, ...options }).end(body);
    const [answer] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: answer.statusCode, headers: answer.headers, text: await textOf(answer) };
  }

  const served = (path: string, text: string): Promise<boolean> =>
    waitFor(`${path} has "${text}"`, async () => (await ask(path)).text.includes(text));
  const mine = (headers: Record<string, string>, path = '/mine') =>
    ask(path, { method: 'POST', headers }, '{"blocks":1}');
  const height = async (): Promise<number> => (await cluster.get<Status>(1, '/status')).height;

  beforeAll(async () => {
    for (const path of ['package.json', 'tsconfig.json', 'scripts', 'src', 'dist']) {
      cpSync(path, join(clone, path), { recursive: true });
    }
    write('scripts/build.mjs', BUILD);
    // Each package is linked by itself, so that Vite's cache stays in the clone.
    mkdirSync(join(clone, 'node_modules'));
    for (const name of readdirSync('node_modules').filter((each) => !each.startsWith('.'))) {
      symlinkSync(resolve('node_modules', name), join(clone, 'node_modules', name), 'junction');
    }
    await once(portTaker.listen(0, '127.0.0.1'), 'listening');
    write('port.env', `DEV_PAGE_PORT=${(portTaker.address() as AddressInfo).port}`);
    cluster = await ClusterProcess.start(join(clone, 'config'), {
      program: [`--env-file=${join(clone, 'port.env')}`, join(clone, 'scripts/start-dev.mjs')],
      options: ['--data-dir', join(clone, 'data')],
      until: /in a browser|waiting for a change/,
    });
    page = /Open (\S+) in a browser/.exec(cluster.output)?.[1] ?? expect.fail(cluster.output);
  });

  afterAll(async () => {
    portTaker.close();
    await cluster.stop();
    directory.remove();
  });

  it("names Vite's server as the address to open, on loopback and on a port that was free", async () => {
    expect(page).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    expect(Number(new URL(page).port)).toBeGreaterThan((portTaker.address() as AddressInfo).port);
    const { text: html } = await ask('/?learn=1');
    expect(html).toContain('/@vite/client');
    expect((await ask(/assets\/unstarted-\w+\.js/.exec(html)![0].replace(/^/, '/'))).text).toContain('.unstarted');
    expect(JSON.parse((await ask('/status')).text)).toMatchObject({ nodeId: 'node-1' });
  });

  it('serves nothing from `data`', async () => {
    const files = ['key.pem', 'token', 'wallet.json', 'note.js', 'note.css', 'note.html', 'note.svg', 'note.js.map'];
    for (const file of files) write(`data/node1/${file}`, JSON.stringify(SECRET));
    write('src/public.txt', SECRET);
    expect((await ask(`/@fs${clone}/src/public.txt?import&raw`)).text).toContain(SECRET);

    const starts = ['', '/../..', clone, `/@fs${clone}`, `/@fs${clone}/src/..`, `/@id/${clone}`, '/@id/../..'];
    const queries = [
      '',
      '?raw',
      '?import',
      '?import&raw',
      '?import&raw??',
      '?import&inline',
      '?inline',
      '?.svg?.wasm?init',
    ];
    const contents = [
      SECRET,
      Buffer.from(`"${SECRET}"`).toString('base64'),
      encodeURI(SECRET),
      'SQLite format',
      'U1FMaXRl',
    ];
    expect(readFileSync(join(clone, 'data/node1/node.db'), 'latin1')).toContain('SQLite format');
    const paths = [...starts, '/node_modules/../../..'].flatMap((start) =>
      [...files, 'node.db'].flatMap((file) => queries.map((query) => `${start}/data/node1/${file}${query}`)),
    );
    const leaks: string[] = [];
    for (const path of paths) {
      const { text } = await ask(path);
      if (contents.some((content) => text.includes(content))) leaks.push(path);
    }
    expect(leaks).toEqual([]);
  });

  it.each(['/', '/main.tsx', '/status'])('lets no other origin read %s', async (path) => {
    expect((await ask(path)).status).toBe(200);
    for (const origin of ['http://localhost:3000', 'http://127.0.0.1:3000', 'https://other.example', 'null']) {
      for (const method of ['GET', 'OPTIONS']) {
        const { headers } = await ask(path, { method, headers: { origin, 'access-control-request-method': 'GET' } });
        expect(headers).not.toHaveProperty('access-control-allow-origin');
      }
    }
    expect((await ask(path, { headers: { host: 'other.example' } })).status).toBe(403);
  });

  it('refuses foreign writes, and passes on those of its own page', async () => {
    const before = await height();
    for (const path of ['/mine', '/lab/heal']) {
      for (const origin of ['http://127.0.0.1:3000', 'https://other.example', 'null']) {
        expect((await mine({ origin }, path)).status).toBe(403);
      }
      expect((await mine({ host: 'other.example', origin: 'http://other.example' }, path)).status).toBe(403);
    }
    expect(await height()).toBe(before);
    await mine({ origin: page });
    expect(await height()).toBe(before + 1);
  });

  it('shows saved page files and texts without restarting a node', async () => {
    for (const folder of ['page', 'playground/learn', 'playground/lab/page']) {
      for (const name of ['panel.css', 'panel.tsx']) {
        const file = `src/${folder}/new/${name}`;
        const save = (colour: string): void =>
          write(file, name === 'panel.css' ? `p { color: ${colour} }` : `export const panel = <p>${colour}</p>;`);
        save('red');
        await served(`/@fs${clone}/${file}`, 'red');
        // Vite can serve a new file a moment before it watches it.
        await waitFor(`Vite watches ${file}`, async () => {
          save('teal');
          return (await ask(`/@fs${clone}/${file}`)).text.includes('teal');
        });
      }
    }
    const texts = '/@id/__x00__virtual:languages';
    await served(texts, 'English');
    await served(`${texts}/first-en`, 'language.name');
    write(ENGLISH, readFileSync(ENGLISH, 'utf8').replace('{', '{ "ui.new": "A new text",'));
    await served(`${texts}/first-en`, 'A new text');
    write('src/common/languages/it.json', '{ "language.name": "Italiano" }');
    await served(texts, 'Italiano');
    const textsOfCommands = join(clone, 'dist/common/languages/en.json');
    await expect.poll(() => readFileSync(textsOfCommands, 'utf8')).toContain('A new text');

    expect((await cluster.command(1, 'status')).code).toBe(0);
    expect(cluster.output).not.toContain('a file has changed');
  });

  it('shows a save that closely follows another, as when an editor formats on saving', async () => {
    const file = 'src/page/model/details.ts';
    const source = readFileSync(file, 'utf8');
    for (const word of ['first', 'second', 'third', 'fourth']) {
      write(file, `${source}export const save = 'the ${word} save';`);
      await served(`/@fs${clone}/${file}`, `the ${word} save`);
    }
  });

  it.each([
    ['src/node/node.ts', 2],
    ['config/node1.toml', 3],
  ])('restarts the nodes when %s is saved, and keeps its address', async (file, starts) => {
    appendFileSync(join(clone, file), '\n');
    await waitFor('a restart', () => cluster.output.split(`Open ${page} in a browser`).length > starts);
    expect((await ask('/status')).status).toBe(200);
    expect(cluster.output).not.toContain('out of date');
  });

  it('returns to the chain that it left', async () => {
    expect((await cluster.command(1, 'lab', 'new-chain')).code).toBe(0);
    const tip = await cluster.mine(1, 2);
    appendFileSync(join(clone, 'src/node/node.ts'), '\n');
    await waitFor('a restart', () => cluster.output.includes('returning to the chain lab-'));
    await cluster.onChain(({ isFirst }) => !isFirst);
    await cluster.agree(tip, 1, 2, 3);
  });

  it('stops the server and the nodes at Ctrl-C', async () => {
    expect(await cluster.stop()).toBe(0);
    await expect(ask('/')).rejects.toThrow('ECONNREFUSED');
    await expect(cluster.get(1, '/status')).rejects.toThrow('fetch failed');
  });
});
