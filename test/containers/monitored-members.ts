import { publicKeyLine } from '../../src/consensus/ssh-signature.js';
import { EMPTY_VOTES, MEMBER_KEY, MEMBER_VOTES } from '../../src/node/base/log/member-files.js';
import { DockerCluster } from '../support/docker-cluster.js';
import { HardenedContainer, runToEnd } from '../support/docker-container.js';
import { keyFileOf, testKey } from '../support/signing.js';

/** Names of the members that run node-1, node-2 and node-3. */
export const MEMBERS = ['alice', 'bob', 'carol'];

const LIST = '/data/members.txt';
const FOLDER = '/data/member';
const WRITE_FILES = `umask 077 && mkdir ${FOLDER} && printf %s "$LIST" > ${LIST} && cd ${FOLDER} &&
  printf %s "$KEY" > ${MEMBER_KEY} && printf %s "$VOTES" > ${MEMBER_VOTES}`;

export function createMembersCluster(run: string, image: string): Promise<DockerCluster> {
  return DockerCluster.create(run, {
    image,
    settings: { NETWORK_NAME: 'monitored', MEMBERS_LIST: LIST, MEMBERS_FOLDER: FOLDER },
  });
}

/** Writes the list and one key into the volume of each node, then starts the nodes. */
export async function startMembers(cluster: DockerCluster, image: string): Promise<void> {
  const list = MEMBERS.map((name) => `${name} ${publicKeyLine(testKey(name).publicKey)}\n`).join('');
  const prepare = async (name: string, index: number): Promise<void> => {
    const writer = new HardenedContainer(image, cluster.run, `${cluster.run}-files-${name}`)
      .withoutHealthCheck()
      .withNetworkMode('none')
      .withEntrypoint(['sh', '-c'])
      .withCommand([WRITE_FILES])
      .withEnvironment({ LIST: list, KEY: keyFileOf(testKey(name)), VOTES: EMPTY_VOTES })
      .withBindMounts([{ source: await cluster.volume(`node-${index + 1}`), target: '/data' }]);
    const { exitCode, stderr } = await runToEnd(writer);
    if (exitCode !== 0) throw new Error(`the files of ${name} were not written: ${stderr}`);
  };
  await Promise.all(MEMBERS.map(prepare));
  await cluster.startAll(MEMBERS.length);
}
