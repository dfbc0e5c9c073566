import { expect, it } from 'vitest';
import { describeWithEngine } from './cluster.js';
import { ComposeProject } from './compose-project.js';

describeWithEngine('docs/docker.md', () => {
  it("pulls the nodes' image only if MINICHAIN_IMAGE names one", async () => {
    const project = await ComposeProject.create('pull');
    const policies = async (prefix: string): Promise<Set<string>> =>
      new Set((await project.run(`${prefix} docker compose config`)).match(/(?<=pull_policy: )\w+/g));
    expect(await policies('')).toEqual(new Set(['missing']));
    expect(await policies('env -u MINICHAIN_IMAGE')).toEqual(new Set(['never']));
  });
});
