import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { removableDirectory } from '../support/removable-directory.js';
import { makeKey } from '../support/ssh.js';
import { withNetwork, type MemberNetwork } from './contenders/member-network.js';
import { RECORD_BYTES, RECORD_KEY, nextRecord } from './contenders/writers.js';
import { median, type Report, type Row } from './report.js';

const BATCH = 500;
const BATCHES_PER_ROUND = 10;
const ROUNDS = 5;
const WARM_UP_ROUNDS = 1;
const MAX_COST_PERCENT = 30;
const PLAIN_TOKEN = randomBytes(16).toString('hex');
const PRIVATE_TOKEN = randomBytes(16).toString('hex');
const SIGNING_TOKEN = randomBytes(16).toString('hex');

interface Route {
  readonly label: string;
  readonly path: string;
  readonly type: string;
  /** A token with a signing key. */
  readonly token?: string;
  readonly encode: (records: string[]) => string | Uint8Array<ArrayBuffer>;
}

const LINES = {
  path: `/ingest/${RECORD_KEY}`,
  type: 'text/plain',
  encode: (records: string[]): string => records.join('\n'),
};
const ROUTES: readonly Route[] = [
  {
    label: 'POST /blocks (baseline)',
    path: '/blocks',
    type: 'application/json',
    encode: (records) => JSON.stringify({ data: records }),
  },
  { label: 'POST /ingest', ...LINES },
  { label: 'POST /v1/logs', path: '/v1/logs', type: 'application/x-protobuf', encode: otlpRequest },
  { label: 'POST /ingest, signed', ...LINES, token: SIGNING_TOKEN },
  { label: 'POST /private/ingest', ...LINES, path: `/private${LINES.path}`, token: PRIVATE_TOKEN },
];

/** Measures how fast records become final on three members, for each route that accepts batches. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  try {
    const tokens = join(directory.path, 'tokens.txt');
    const key = makeKey(directory.path);
    writeFileSync(
      tokens,
      `plain ${PLAIN_TOKEN}\nsigning ${SIGNING_TOKEN} key=${key}\nprivate ${PRIVATE_TOKEN} scope=private key=${key}\n`,
      {
        mode: 0o600,
      },
    );
    const rates = await withNetwork(join(directory.path, 'members'), {}, async (network) => {
      await network.restart(network.nodes[0]!, {
        HTTP_WRITE_TOKENS_FILE: tokens,
        NODE_PRIVATE_DIR: join(directory.path, 'private'),
      });
      return alternate(network);
    });
    return {
      name: `final records of ${RECORD_BYTES} bytes in batches of ${BATCH}, three members; medians of ${ROUNDS} rounds`,
      rows: ROUTES.flatMap((route, n) => rowsOf(route, rates[n]!, rates[0]!)),
    };
  } finally {
    directory.remove();
  }
}

function rowsOf({ label, token }: Route, rates: number[], baseline: number[]): Row[] {
  // Compute the ratio per round, because the speed of a shared machine drifts.
  const ratio = median(rates.map((rate, round) => rate / baseline[round]!));
  const row = { label, value: median(rates), unit: 'records/s', ratio };
  if (token !== undefined || rates === baseline) return [row];
  return [
    row,
    { label: `throughput that ${label} costs`, value: 100 * (1 - ratio), unit: '%', limit: MAX_COST_PERCENT },
  ];
}

/** Returns each route's rates, by round. */
async function alternate(network: MemberNetwork): Promise<number[][]> {
  const rates = ROUTES.map((): number[] => []);
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
    for (let turn = 0; turn < ROUTES.length; turn++) {
      const n = (round + turn) % ROUTES.length;
      rates[n]!.push(await rateOf(network, ROUTES[n]!));
    }
  }
  return rates.map((all) => all.slice(WARM_UP_ROUNDS));
}

async function rateOf(network: MemberNetwork, { label, path, type, token, encode }: Route): Promise<number> {
  const bodies = Array.from({ length: BATCHES_PER_ROUND }, () => encode(Array.from({ length: BATCH }, nextRecord)));
  const headers = { 'content-type': type, authorization: `Bearer ${token ?? PLAIN_TOKEN}` };
  const startMs = performance.now();
  for (const body of bodies) {
    const response = await fetch(network.nodes[0]!.url + path, { method: 'POST', headers, body });
    const text = await response.text();
    if (!response.ok) throw new Error(`${label}: ${response.status} ${text}`);
  }
  await network.idle();
  return (bodies.length * BATCH) / ((performance.now() - startMs) / 1000);
}

/** Encodes an ExportLogsServiceRequest, with the field numbers of OTLP's logs.proto. */
function otlpRequest(records: string[]): Uint8Array<ArrayBuffer> {
  const time = new BinaryWriter()
    .tag(1, WireType.Bit64)
    .fixed64(BigInt(Date.now()) * 1_000_000n)
    .finish();
  const serviceName = field(1, textField(1, 'service.name'), field(2, textField(1, RECORD_KEY)));
  const logRecords = records.map((body) => field(2, time, field(5, textField(1, body))));
  return field(1, field(1, serviceName), field(2, ...logRecords));
}

function field(number: number, ...content: Uint8Array[]): Uint8Array<ArrayBuffer> {
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(Buffer.concat(content)).finish();
}

function textField(number: number, text: string): Uint8Array {
  return field(number, Buffer.from(text));
}
