import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HOST_USER, manual } from './compose-project.js';
import { UnbuiltClone } from './unbuilt-clone.js';

it('./minichain follows docs/lab.md under Compose', async () => {
  const clone = await UnbuiltClone.create('lab-page');
  await clone.up();
  await clone.follow('docs/lab.md');
});

it("./minichain works on the user's files and on the nodes' data", async () => {
  const clone = await UnbuiltClone.create('files');
  await clone.up();
  const succeed = async (commands: string): Promise<string> => {
    const { code, text } = await clone.run(commands);
    expect(code, text).toBe(0);
    return text;
  };
  const ownerOf = (path: string): number => statSync(join(clone.project.directory, path)).uid;

  const stamped =
    await succeed(`install -d -o ${HOST_USER} "Meine Projekte" && cd "Meine Projekte" && echo text >"ein Vertrag.txt"
    ../minichain stamp "ein Vertrag.txt" --out proof.json
    echo piped | MINICHAIN_URL=http://localhost:8092 ../minichain submit - --wait`);
  expect(stamped).toContain('is in block');
  expect(ownerOf('Meine Projekte/proof.json')).toBe(HOST_USER);
  const outside = await clone.run('./minichain stamp .env --out /tmp/proof.json');
  expect(outside).toEqual({ code: 1, text: expect.stringContaining('sees only the current folder') });
  // A command that does not read standard input leaves it to the loop.
  expect(await succeed('seq 2 | while read -r n; do ./minichain --version; done')).toMatch(/^(\d\S+\n){2}$/);

  const backup = manual('./minichain backup', 'docs/backup.md');
  expect(await succeed(backup)).toContain("node-2's first chain");
  expect(ownerOf('node-2.backup')).toBe(process.getuid!());
  await succeed('./minichain backup --config=config/node2.toml --force node-2.backup --json');
  expect(await clone.run(backup)).toEqual({ code: 1, text: expect.stringContaining('add --force') });
  expect(await succeed(manual('./minichain restore', 'docs/backup.md'))).toContain('Restored /data from node-2.backup');
  expect(await succeed('./minichain check-data --config config/node2.toml')).toContain('are valid');

  const { port } = new URL(clone.project.url('node3'));
  expect(await succeed('./minichain cluster kill node-3')).toMatch(
    new RegExp(`ended.* http://localhost:${port}$`, 'm'),
  );
  expect(await succeed('./minichain play fork')).not.toBe('');
});
