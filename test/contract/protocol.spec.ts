// Compares the limits, penalties and bytes in proto/README.md with the code, in both directions.
import { globSync, readFileSync } from 'node:fs';
import ts from 'typescript';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeBlock } from '../../src/consensus/block.js';
import { hashToBytes } from '../../src/consensus/codec.js';
import { checkPublicKey, isSignedBy } from '../../src/consensus/ed25519.js';
import { RULE_SET, createParams } from '../../src/consensus/params.js';
import { RULE_CODES } from '../../src/consensus/rule-error.js';
import { DEFAULT_NETWORK, SETTINGS } from '../../src/node/base/config/schema.js';
import { MAX_PENDING_WEIGHT, type Refusal } from '../../src/node/core/coins/pending-payments.js';
import { peerResultOf } from '../../src/node/core/mempool/payments/pool-payments.js';
import { ADDRESSES, FAILED_HANDSHAKES, RARE_MESSAGES } from '../../src/node/core/peers/defence/allowances.js';
import { BAN_SCORE } from '../../src/node/core/peers/defence/scoring.js';
import { HandshakeMessages } from '../../src/node/core/peers/protocol/handshake-messages.js';
import { readHello } from '../../src/node/core/peers/protocol/hello.js';
import { MESSAGES, decodeMessage, encodeMessage, type BodyOf } from '../../src/node/core/peers/protocol/messages.js';
import { NodeKey } from '../../src/node/core/peers/protocol/node-key.js';
import { MAX_DETAIL_CHARS } from '../../src/node/core/peers/protocol/peer-text.js';
import { PENALTIES, type PenaltyCode } from '../../src/node/core/peers/protocol/penalty-points.js';
import { LIMITS } from '../../src/node/core/peers/protocol/wire.js';
import { accept, genesisNode, openChain } from '../support/chain-builders.js';
import { PROTOCOL_PAGE, bytesOf, hexLinesOf, numberIn, sectionOf, tableOf } from '../support/protocol-page.js';

const PEERS = 'src/node/core/peers';
const textOf = (path: string): string => readFileSync(path, 'utf8');
const sourcesIn = (pattern: string): string[] =>
  globSync(pattern).filter((path) => !/\.spec\.ts$|generated/.test(path));
const NODE_SOURCES = sourcesIn('src/{node,log/node}/**/*.ts');
const PROTOCOL_SOURCES = sourcesIn(`{${PEERS},src/log/node/members/gossip,src/consensus,src/log/consensus}/**/*.ts`);

/** Returns the value of a constant that exactly one of the files defines as a number or a product of numbers. */
function constant(name: string, files = PROTOCOL_SOURCES): number {
  const pattern = new RegExp(`const ${name} = ([\\d_ *]+);`);
  const values = files.flatMap((file) => pattern.exec(textOf(file))?.[1] ?? []);
  expect(values, `definitions of ${name}`).toHaveLength(1);
  return values
    .join()
    .replaceAll('_', '')
    .split('*')
    .reduce((product, factor) => product * Number(factor), 1);
}

/** Returns the source text of one argument of every call of a function or constructor. */
function argumentsOf(callee: string, index: number, files = NODE_SOURCES): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isCallOrNewExpression(node) && node.expression.getText() === callee)
      found.push(node.arguments?.[index]?.getText() ?? '');
    node.forEachChild(visit);
  };
  for (const file of files.filter((path) => textOf(path).includes(`${callee}(`))) {
    visit(ts.createSourceFile(file, textOf(file), ts.ScriptTarget.Latest, true));
  }
  return found;
}

function defaultOf(key: string): number {
  const fallback = SETTINGS.find((setting) => setting.key === key)?.field.fallback;
  return fallback?.kind === 'default' ? Number(fallback.value) : Number.NaN;
}

const messageName = (kind: string): string => kind.replace(/^./, (letter) => letter.toUpperCase());

describe('the requests', () => {
  it('have the stated timeouts', () => {
    const seconds = (name: string, file: string): number => constant(name, [`${PEERS}/${file}`]) / 1_000;
    const timed = tableOf('Requests and responses').filter(([, , time]) => time !== '');
    expect(Object.fromEntries(timed.map(([request, , time]) => [request, numberIn(time)]))).toEqual({
      Ping: defaultOf('heartbeat_seconds'),
      GetHeaders: seconds('FIRST_TIMEOUT_MS', 'sync/peer-chooser.ts'),
      GetBlocks: seconds('FIRST_TIMEOUT_MS', 'sync/request-tuner.ts'),
      NewBlock: seconds('VERDICT_TIMEOUT_MS', 'block-announcer.ts'),
      GetPeers: seconds('RESPONSE_TIMEOUT_MS', 'discovery.ts'),
      GetMempool: seconds('RESPONSE_TIMEOUT_MS', 'entry-order/entry-inbox.ts'),
      GetTransactions: seconds('RESPONSE_TIMEOUT_MS', 'entry-order/list-fetch.ts'),
    });
    const section = sectionOf('Requests and responses');
    expect(section.match(/(?<=From )\d+(?= s on)/g)?.map(Number)).toEqual([
      seconds('STALLING_MS', 'sync/sync-scheduler.ts'),
      seconds('STALLING_MS', 'sync/block-download.ts'),
    ]);
    expect(section).toContain(`up to ${constant('MAX_ANSWER_MS') / 1_000} s`);
    expect(sectionOf('The handshake')).toContain(`waits ${constant('HANDSHAKE_TIMEOUT_MS') / 1_000} s`);
  });

  it('and all other messages are accounted for', () => {
    const text = sectionOf('The handshake') + sectionOf('Requests and responses');
    expect(Object.keys(MESSAGES).filter((kind) => !text.includes(`\`${messageName(kind)}\``))).toEqual([]);
  });
});

describe('the limits', () => {
  const rows = tableOf('Limits').map(([, value = '', name = '']) => ({ name, value }));

  it.each(rows)('$name is $value', ({ name, value }) => {
    const limits: Readonly<Record<string, number>> = LIMITS;
    if (name === '#maxVotes') expect(value).toBe(`${2 * constant('VOTES_PER_MEMBER')} × (members + 1)`);
    else if (name.startsWith('MAX_QUEUED_'))
      expect(numberIn(value)).toBe(constant(name, [`${PEERS}/sessions/session.ts`]));
    else
      expect(numberIn(value)).toBe(name.startsWith('LIMITS.') ? limits[name.replace('LIMITS.', '')] : constant(name));
  });

  it('include every count that the code checks', () => {
    const checked = [...argumentsOf('checkCount', 1), ...argumentsOf('decodeHashes', 1)];
    expect(checked.length).toBeGreaterThan(20);
    const names = checked.map((text) => text.replace(/^this\.| - 1$/, ''));
    const unlisted = names.filter((name) => !rows.some((row) => row.name === name));
    // decodeHashes passes its parameter on, and a response by height is held to the limit in the request.
    expect(unlisted).toEqual(['limit', 'limit']);
  });

  it('are enforced only by checkCount and the count of fields', () => {
    expect(argumentsOf('WireError', 0).filter((code) => code.includes('oversized-message'))).toHaveLength(2);
  });
});

describe('the rates', () => {
  it('are those of the code', () => {
    const stated = tableOf('Rates').map(
      ([, burst, perSecond, , name]) => [name, { burst: numberIn(burst), perSecond: numberIn(perSecond) }] as const,
    );
    expect(Object.fromEntries(stated)).toEqual({ RARE_MESSAGES, ADDRESSES, FAILED_HANDSHAKES });
    const limiters = [
      ...argumentsOf('TokenBucket', 0, PROTOCOL_SOURCES),
      ...argumentsOf('RateLimiter', 0, sourcesIn(`${PEERS}/**/*.ts`)),
    ];
    expect(limiters.map((text) => text.replace('.perSecond', ''))).toEqual(stated.map(([name]) => name));
    expect(argumentsOf('WireError', 0).filter((code) => code.includes('too-many-messages'))).toHaveLength(1);
    expect(sectionOf('Rates')).toContain(`every ${constant('REPEAT_BYTES') / 1024} KiB`);
  });

  it('name the rare messages', () => {
    const stated = /^The rare messages are .*/m.exec(PROTOCOL_PAGE)?.[0].match(/(?<=`)\w+(?=`)/g);
    const rare = Object.entries(MESSAGES).flatMap(([kind, { isRare }]) => (isRare ? messageName(kind) : []));
    expect(stated?.toSorted()).toEqual(rare.toSorted());
  });
});

describe('the penalties', () => {
  it('are those of the code', () => {
    const rows = tableOf('Penalties and bans').map(([code, points]) => [code, numberIn(points)] as const);
    const otherRules = RULE_CODES.map((code) => [code, rows.at(-1)?.[1]] as const);
    expect(Object.fromEntries([...otherRules, ...rows.slice(0, -1)])).toEqual(PENALTIES);
  });

  it('lead to the stated ban', () => {
    const section = sectionOf('Penalties and bans');
    expect(section).toContain(`halve every ${constant('HALF_LIFE_MS') / 60_000} minutes, and ${BAN_SCORE} points`);
    expect(section).toContain(`${defaultOf('ban_seconds') / 3_600} hours by default`);
    expect(section).toContain(`at most ${MAX_DETAIL_CHARS} characters`);
  });
});

describe('the section on payments', () => {
  it('has the penalties of the code', () => {
    const rows = tableOf('Payments').slice(0, -1);
    expect(rows).toHaveLength(5);
    for (const [, code, points] of rows) {
      const result = peerResultOf({ code: code as Refusal['code'], message: '', conflictsWith: undefined });
      expect([code, result === 'refused' ? 0 : PENALTIES[result as PenaltyCode]]).toEqual([code, numberIn(points)]);
    }
  });

  it('has the limit of the code', () => {
    expect(sectionOf('Payments')).toContain(`at most ${MAX_PENDING_WEIGHT.toLocaleString('en')} inputs and outputs`);
  });
});

describe('the worked examples', () => {
  const params = createParams({ network: DEFAULT_NETWORK, difficulty: defaultOf('difficulty') });
  const genesis = genesisNode(params);

  it('show the default genesis', () => {
    expect(bytesOf('genesis block')).toEqual(params.genesis.bytes);
    expect(bytesOf('genesis hash on the wire')).toEqual(hashToBytes(genesis.hash));
    const {
      network,
      limitBits,
      retargetInterval,
      targetSpacingSeconds,
      medianTimeSpan,
      maxFutureSeconds,
      maxBlockBytes,
    } = params;
    const rules = [
      RULE_SET,
      network,
      limitBits,
      retargetInterval,
      targetSpacingSeconds,
      medianTimeSpan,
      maxFutureSeconds,
      maxBlockBytes,
    ];
    expect(sectionOf('The genesis')).toContain(`\`${JSON.stringify(rules)}\` give the genesis \`${genesis.hash}\``);
    expect(sectionOf('The genesis')).toContain(`is ${genesis.chainWork.toLocaleString('en')}.`);
  });

  const helloOf = (name: string): BodyOf<'hello'> => {
    const { body } = decodeMessage(bytesOf(`${name}'s Hello`));
    if (body?.$case !== 'hello') throw new Error(`${name} sends no Hello`);
    return body.value;
  };

  it.each([
    ['ada', 'outbound', 'bob'],
    ['bob', 'inbound', 'ada'],
  ] as const)('show the handshake that %s would send', (nodeId, direction, other) => {
    const seedByte = new RegExp(`\`(\\w\\w)\` for \`${nodeId}\``).exec(sectionOf('A handshake'))?.[1];
    const key = NodeKey.fromSeed(Buffer.alloc(32, seedByte, 'hex'));
    const { nonce, instanceNonce } = helloOf(nodeId);
    const self = { nodeId, key, instanceNonce, advertisedAddress: '', userAgent: '', features: [] };
    const handshake = new HandshakeMessages(self, genesis, direction, nonce);
    const hello = encodeMessage({ id: 0, inReplyTo: 0, body: { $case: 'hello', value: handshake.hello(genesis) } });
    expect(bytesOf(`${nodeId}'s Hello`)).toEqual(Buffer.from(hello));
    expect(readHello(helloOf(nodeId), params, 'host').kind).toBe('accepted');
    const value = handshake.prove(helloOf(other));
    const proof = encodeMessage({ id: 0, inReplyTo: 0, body: { $case: 'proof', value } });
    expect(bytesOf(`${nodeId}'s Proof`)).toEqual(Buffer.from(proof));
    expect(isSignedBy(bytesOf(`${nodeId} signs`), key.publicKey, value.signature)).toBe(true);
  });

  it('show a block that a node accepts', () => {
    const block = decodeBlock(bytesOf('block 1'));
    const opened = openChain({ params });
    onTestFinished(() => opened.close());
    accept(opened.chain, block);
    expect(opened.chain.tip.hash).toBe(block.hash);
    expect(sectionOf('A block')).toContain(
      `hash \`${block.hash}\`. Its entry has the id \`${block.transactions[1]?.id}\``,
    );
  });
});

it('the consensus rules state the rule set and the points of small order', () => {
  const page = textOf('src/consensus/README.md');
  expect(page).toContain(`rules on this page, which is ${RULE_SET}.`);
  const points = new Set(hexLinesOf('small order', page));
  expect(points.size).toBe(5);
  for (const hex of points) expect(() => checkPublicKey(Buffer.from(hex, 'hex'))).toThrow('small order');
});
