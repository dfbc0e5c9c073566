import { join } from 'node:path';
import { describe, expect, it, onTestFailed } from 'vitest';
import type { Status } from '../../src/client/answers.js';
import { startOpenTelemetry, startRsyslog, startSyslogNg, type Sender } from '../support/log-senders.js';
import { memberFolder, writeMembers } from '../support/members.js';
import { entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

interface Envelope {
  readonly key: string | string[];
  readonly part?: number;
  readonly line: string;
}

const TOKEN = '5f0c1d9e7a2b48c6b3e1f4a7d8902c55';
/** The largest batch in the recipes. */
const BATCH = 100;

const numbered = (label: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${label} ${n}`);
const BEFORE = ['same', 'same', 'Zoë said "yes" \\ ✓', 'long'.repeat(4_250), ...numbered('before', 10)];
const PAUSED = numbered('paused', 20);
const AT_KILL = numbered('at the kill', 2.5 * BATCH);
const DOWN = numbered('down', 20);
const AFTER = numbered('after', 10);
const ALL = [...BEFORE, ...PAUSED, ...AT_KILL, ...DOWN, ...AFTER];

const need = needOf('rsyslogd', 'syslog-ng');
const processes = useNodeProcesses({
  NETWORK_NAME: 'senders',
  BLOCKCHAIN_DIFFICULTY: '0',
  BLOCKCHAIN_FAST_BLOCKS: 'true',
  HTTP_WRITE_TOKEN: TOKEN,
});

describe.skipIf(need.isMissing)(`OpenTelemetry, rsyslog and syslog-ng${need.note}`, () => {
  it('deliver every record in order, although the node is killed and the other members are paused', async () => {
    const members = await startMembers();
    const [node, reader, others] = [members[0]!, members[1]!, members.slice(1)];
    const target = { url: node.url, token: TOKEN };
    const senders = [
      startOpenTelemetry('proto', target),
      startOpenTelemetry('http', target),
      startRsyslog(join(processes.path, 'rsyslog'), target),
      startSyslogNg(join(processes.path, 'syslog-ng'), target),
    ];
    onTestFailed(() => senders.forEach(({ key, child }) => console.error(`${key}:\n${child.output}`)));
    const send = (lines: string[]): void => senders.forEach((sender) => sender.send(`${lines.join('\n')}\n`));

    send(BEFORE);
    const before = await finalEntries(reader, senders, BEFORE.at(-1)!);

    for (const { pid } of others) process.kill(pid!, 'SIGSTOP');
    send(PAUSED);
    const confirmed = before.length + senders.length * PAUSED.length;
    await stores(node, confirmed);

    send(AT_KILL);
    await stores(node, confirmed + BATCH);
    await node.kill('SIGKILL');
    send(DOWN);
    await stores(node.spawn(others), confirmed + senders.length * (AT_KILL.length + DOWN.length));

    for (const { pid } of others) process.kill(pid!, 'SIGCONT');
    send(AFTER);
    const entries = await finalEntries(reader, senders, AFTER.at(-1)!);

    for (const sender of senders) {
      const messages = messagesOf(sender, entries);
      // A sender has one request in flight, so at most one batch repeats, directly after its first copy.
      const start = messages.findIndex((message, n) => message !== ALL[n]);
      const repeated = messages.splice(start, messages.length - ALL.length);
      expect(messages, sender.key).toEqual(ALL);
      expect(repeated, sender.key).toEqual(ALL.slice(start - repeated.length, start));
      expect(AT_KILL, sender.key).toEqual(expect.arrayContaining(repeated));
      expect(repeated.length, sender.key).toBeLessThanOrEqual(BATCH);
    }
  });
});

async function startMembers(): Promise<NodeProcess[]> {
  const names = ['acme', 'bolt', 'cora'];
  const list = writeMembers(processes.path, names);
  const nodes = await Promise.all(
    names.map((name) =>
      processes.create(`${name}-node`, { MEMBERS_LIST: list, MEMBERS_FOLDER: memberFolder(processes.path, name) }),
    ),
  );
  await Promise.all(nodes.map((node) => node.spawn(nodes.filter((other) => other !== node)).ready()));
  await waitFor(
    'the member list is in the log',
    async () => (await nodes[0]!.get<Status>('/status')).memberList?.version === 1,
  );
  return nodes;
}

/** Waits until the node's chain and mempool together contain this many entries. */
async function stores(node: NodeProcess, count: number): Promise<void> {
  await waitFor(`${count} stored entries`, async () => {
    const [chain, { tip, mempool }] = await Promise.all([node.chain(), node.get<Status>('/status')]);
    return chain.tip === tip && entriesOf(chain).length + mempool.transactions >= count;
  });
}

/** Returns all entries, once they are final and include this message from every sender. */
function finalEntries(node: NodeProcess, senders: Sender[], message: string): Promise<string[]> {
  return waitFor(`"${message}" is final`, async () => {
    const [chain, { final }] = await Promise.all([node.chain(), node.get<Status>('/status')]);
    const entries = entriesOf(chain);
    return (
      final?.hash === chain.tip && senders.every((sender) => messagesOf(sender, entries).includes(message)) && entries
    );
  });
}

function messagesOf(sender: Sender, entries: string[]): string[] {
  const records: string[] = [];
  // The entries of the member list are not JSON.
  for (const entry of entries.filter((text) => text.startsWith('{'))) {
    const { key, part = 1, line } = JSON.parse(entry) as Envelope;
    if ([key].flat().includes(sender.key)) records.push(part === 1 ? line : records.pop()! + line);
  }
  return records.map((record) => sender.messageOf(record));
}
