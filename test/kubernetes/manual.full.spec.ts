// Follows docs/kubernetes.md in a real cluster. Each test continues with the network that the previous one left.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Members } from '../../src/client/answers.js';
import { waitFor } from '../support/wait.js';
import { IMAGE, Namespace } from './namespace.js';

const WAIT_MS = 180_000;
const CLIENT_SOURCE = readFileSync('test/kubernetes/client-pod.mjs', 'utf8');
const FOUNDERS = ['minichain-0', 'minichain-1', 'minichain-2'];

let cluster: Namespace;
beforeAll(() => {
  cluster = new Namespace();
});

async function client<T>(...args: string[]): Promise<T> {
  const node = ['node', '--input-type=module', '--eval', CLIENT_SOURCE];
  return JSON.parse(await cluster.kubectl('exec', 'client', '--', ...node, ...args)) as T;
}

async function expectFinalPost(host: string, data: string): Promise<void> {
  const response = await client<{ body: string }>('post', host, data);
  expect(JSON.parse(response.body)).toMatchObject({ final: true });
}

/** Waits until a pod has this version of the list in force, and returns the names of the members. */
async function membersOfVersion(pod: string, version: number): Promise<string[]> {
  const isInForce = async (): Promise<Members | false> => {
    const view = JSON.parse(
      await cluster.kubectl('exec', pod, '--', 'minichain', 'member', 'list', '--json'),
    ) as Members;
    return view.versions?.at(-1)?.number === version && view;
  };
  const { members } = await waitFor(`${pod} has version ${version} of the list`, isInForce, WAIT_MS);
  return members.map(({ name }) => name).sort();
}

/** Returns a string for each pod that changes when the pod is replaced or its node restarts. */
async function incarnations(pods: string[]): Promise<string[]> {
  const template = '{range .items[*]}{.metadata.uid} {.status.containerStatuses[0].restartCount}{"\\n"}{end}';
  return (await cluster.kubectl('get', 'pods', ...pods, '--output', `jsonpath=${template}`)).trim().split('\n');
}

const storedList = (): Promise<string> =>
  cluster.kubectl('get', 'configmap', 'minichain-members', '--output', 'jsonpath={.data.members\\.txt}');

/** Waits until a drain could evict exactly these of the founders. */
async function expectEvictable(pods: string[]): Promise<void> {
  const evictable = async (): Promise<string[]> => {
    const answers = await Promise.all(FOUNDERS.map((pod) => cluster.isEvictable(pod)));
    return FOUNDERS.filter((_, index) => answers[index]);
  };
  await expect.poll(evictable, { timeout: WAIT_MS, interval: 1_000 }).toEqual(pods);
}

beforeAll(async () => {
  await cluster.follow('members.sh -n minichain found');
  await cluster.kubectl('run', 'client', '--image', IMAGE, '--command', '--', 'tini', '--', 'sleep', 'infinity');
  await cluster.kubectl('wait', 'pod/client', '--for=condition=Ready', '--timeout=3m');
});
afterAll(() => cluster.remove());

it('founds a network of three members, whose proof passes verification', async () => {
  expect(await membersOfVersion('minichain-0', 1)).toEqual(FOUNDERS);
  await cluster.shell('echo "A contract" >contract.pdf');
  await cluster.follow('minichain stamp');
  const verify = 'cd /tmp && minichain verify contract.pdf --members audit.txt';
  await cluster.shell(
    `tar -c contract.pdf* audit.txt | kubectl exec -i -n minichain client -- sh -c 'tar -x -C /tmp && ${verify}'`,
  );
});

it('keeps the list when a command is refused or the overlay is applied again', async () => {
  const list = await storedList();
  const script = 'deploy/kubernetes/members.sh -n minichain';
  await expect(cluster.shell(`${script} found`)).rejects.toThrow('already has a member list');
  await expect(cluster.shell(`${script} remove nobody`)).rejects.toThrow('exit code');
  await cluster.kubectl('apply', '-k', 'deploy/kubernetes/overlays/members');
  expect(await storedList()).toBe(list);
});

it('accepts writes under the name of a pod', async () => {
  await expectFinalPost('minichain-0.minichain-peers', 'short name');
  await expectFinalPost(`minichain-1.minichain-peers.${cluster.name}.svc`, 'long name');
});

it('adds and removes a member through the ConfigMap, without a restart', async () => {
  const before = await incarnations(FOUNDERS);
  await cluster.follow('add minichain-3');
  expect(await membersOfVersion('minichain-0', 2)).toEqual([...FOUNDERS, 'minichain-3']);
  await cluster.follow('remove minichain-3');
  expect(await membersOfVersion('minichain-0', 3)).toEqual(FOUNDERS);
  await cluster.kubectl('scale', 'statefulset/minichain', '--replicas', '3');
  await cluster.kubectl('wait', 'pod/minichain-3', '--for=delete', '--timeout=3m');
  expect(await incarnations(FOUNDERS)).toEqual(before);
});

it('neither refuses nor loses a post in a rolling restart, with the key permissions that fsGroup sets', async () => {
  // Set the permissions by hand, because Kubernetes does not reapply fsGroup to every kind of volume.
  await cluster.kubectl('exec', 'minichain-2', '--', 'chmod', '-R', 'g+rwX', '/data/member');
  const before = await incarnations(FOUNDERS);
  const restart = async (): Promise<void> => {
    await cluster.follow('rollout restart');
    await cluster.kubectl('exec', 'client', '--', 'touch', '/tmp/stop');
  };
  const load = client<{ accepted: string[]; refused: unknown[] }>('load');
  const [{ accepted, refused }] = await Promise.all([load, restart()]);
  expect((await incarnations(FOUNDERS)).filter((pod) => before.includes(pod))).toEqual([]);
  expect(refused).toEqual([]);
  expect(accepted.length).toBeGreaterThan(30);
  expect(await client('notFinal', 'minichain-0.minichain-peers', ...accepted)).toEqual([]);
});

it('stops no member while one is ready but cannot vote', async () => {
  await expectEvictable(FOUNDERS);
  const before = await incarnations(FOUNDERS);
  await cluster.kubectl('exec', 'minichain-0', '--', 'chmod', '-R', 'a-w', '/data/member');
  await expectFinalPost('minichain-1.minichain-peers', 'a vote that cannot be saved');
  await expectEvictable([]);
  await cluster.kubectl('rollout', 'restart', 'statefulset/minichain');
  expect(await cluster.rolloutUntil('minichain-0: cannot-vote')).toEqual([]);
  expect(await incarnations(FOUNDERS)).toEqual(before);
  await cluster.kubectl('exec', 'minichain-0', '--', 'chmod', '-R', 'u+w', '/data/member');
  await expectEvictable(FOUNDERS);
  await cluster.kubectl('rollout', 'undo', 'statefulset/minichain');
});

it('stops a bad update after one member, and replaces only that member when the update is undone', async () => {
  const others = ['minichain-1', 'minichain-2'];
  const before = await incarnations(others);
  await cluster.kubectl('set', 'env', 'statefulset/minichain', 'MINICHAIN_NODE_HTTP_PORT=wrong');
  expect(await cluster.rolloutUntil('minichain-0: unreachable')).toEqual(['minichain-0']);
  await expectEvictable(['minichain-0']);
  await expectFinalPost('minichain', 'during a bad update');
  await cluster.kubectl('rollout', 'undo', 'statefulset/minichain');
  expect(await cluster.rolloutUntil('complete')).toEqual(['minichain-0']);
  expect(await incarnations(others)).toEqual(before);
});

it('starts a member that lost its volume as a follower, and replaces its key', async () => {
  const output = await cluster.follow('delete pvc');
  const key = /^minichain-1 ssh-ed25519 (\S+)$/m.exec(output)?.[1];
  expect(key, output).toBeDefined();
  expect(await storedList()).not.toContain(key);
  await expectFinalPost('minichain-1.minichain-peers', 'to a follower');
  await expectEvictable([]);
  await cluster.follow('add minichain-1');
  expect(await storedList()).toContain(key);
  expect(await membersOfVersion('minichain-1', 4)).toEqual(FOUNDERS);
});

it('stops only one node for maintenance, while the others make entries final', async () => {
  const others = ['minichain-0', 'minichain-1'];
  const before = await incarnations(others);
  await cluster.follow('minichain backup /data/backup.db');
  await cluster.follow('overlays/members-maintenance');
  // The quorum now needs the new key of minichain-1.
  await expectFinalPost('minichain', 'during maintenance');
  await cluster.follow('minichain reindex');
  await cluster.follow('minichain restore');
  await cluster.follow('overlays/members\ndeploy/kubernetes/members.sh -n minichain rollout');
  await expectFinalPost('minichain-2.minichain-peers', 'after maintenance');
  expect(await incarnations(others)).toEqual(before);
});

it('serves reads without a quorum', async () => {
  await cluster.kubectl('scale', 'statefulset/minichain', '--replicas', '1');
  await cluster.kubectl('wait', 'pod/minichain-1', 'pod/minichain-2', '--for=delete', '--timeout=3m');
  await expect.poll(() => cluster.isEvictable('minichain-0'), { timeout: WAIT_MS, interval: 1_000 }).toBe(false);
  // The guard reads this from the service.
  await cluster.rolloutUntil('minichain-1: unreachable; minichain-2: unreachable');
});

it('turns on TLS while all members are down', async () => {
  await cluster.kubectl('scale', 'statefulset/minichain', '--replicas', '0');
  await cluster.kubectl('wait', 'pod/minichain-0', '--for=delete', '--timeout=3m');
  cluster.edit('overlays/tls', '- ../../base', '- ../members');
  await cluster.follow('overlays/tls');
  expect(await cluster.rolloutUntil('complete')).toEqual([]);
  expect(await client('post', 'minichain', 'without a token')).toMatchObject({ status: 401 });
});

it('turns on HTTPS and read tokens, one member at a time', async () => {
  // The cluster need not have the Prometheus operator.
  cluster.edit('overlays/https', '- ../full', '- ../tls');
  await cluster.follow('overlays/https');
  expect((await cluster.rolloutUntil('complete')).sort()).toEqual(FOUNDERS);
  await cluster.kubectl('exec', 'minichain-0', '--', 'minichain', 'submit', 'over HTTPS', '--wait', 'final');
  await cluster.shell("kubectl exec -i -n minichain client -- sh -c 'cat >/tmp/ca.crt' <https/ca.crt");
  const read =
    'kubectl exec -n minichain client -- minichain member list --url https://minichain:8091 --ca /tmp/ca.crt';
  await expect(cluster.shell(read)).rejects.toThrow('MINICHAIN_TOKEN');
  expect(await cluster.shell(`${read} --token "$(cut -d ' ' -f 2 tokens.txt)"`)).toContain('minichain-2');
});

it.each(['base', 'overlays/tls', 'overlays/maintenance'])('the cluster accepts %s as an update', async (path) => {
  expect(await cluster.kubectl('apply', '--dry-run=server', '-k', `deploy/kubernetes/${path}`)).toContain(
    'statefulset.apps/minichain configured',
  );
});
