import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { credentials, loadPackageDefinition, type ClientDuplexStream } from '@grpc/grpc-js';
import { load } from '@grpc/proto-loader';
import { newHandshake, type OwnHello, type TheirHello } from './handshake.js';
import { waitFor } from './wait.js';

const PROTO_DIR = join(import.meta.dirname, '../../proto');

/** A PeerMessage as @grpc/proto-loader represents it. `body` names the oneof field that is set. */
export type ProtoMessage = { readonly id?: number; readonly in_reply_to?: number; readonly body?: string } & Record<
  string,
  unknown
>;

/** Text replacements that turn peer.proto into this peer's protocol. */
export type ProtoChanges = readonly (readonly [text: string, replacement: string])[];

/** The current protocol without the feature list in Hello, the Unsupported message or any later addition. */
export const OLDER_PROTO: ProtoChanges = [
  ['  repeated string features = 8;\n', ''],
  ['    Unsupported unsupported = 22;\n', ''],
  ['    NewCompactBlock new_compact_block = 24;\n', ''],
  ['    GetBlockEntries get_block_entries = 25;\n', ''],
  ['    BlockEntries block_entries = 26;\n', ''],
];

/** Additions that a future version might make. */
export const NEWER_PROTO: ProtoChanges = [
  ['  repeated string features = 8;\n', '  repeated string features = 8;\n  bytes proof = 99;\n'],
  ['    Unsupported unsupported = 22;\n', '    Unsupported unsupported = 22;\n    Tomorrow tomorrow = 1000;\n'],
  ['message GetMempool {}', 'message GetMempool {}\nmessage Tomorrow {\n  string text = 1;\n  uint32 number = 2;\n}'],
  ['message Goodbye {\n', 'message Goodbye {\n  uint32 kind = 7;\n'],
  ['message Pong {\n', 'message Pong {\n  string mood = 50;\n'],
  ['    RESULT_REJECTED = 4;\n', '    RESULT_REJECTED = 4;\n    RESULT_LATER = 40;\n'],
];

interface PeerServiceClient {
  connect(): ClientDuplexStream<ProtoMessage, ProtoMessage>;
  close(): void;
}

/**
 * A peer that shares no code with this project. @grpc/proto-loader reads a modified copy of peer.proto, and the test
 * writes messages field by field.
 */
export class ProtoPeer {
  readonly received: ProtoMessage[] = [];
  isClosed = false;
  /** Request handlers, keyed by body name. A handler can return a promise to delay its response. */
  answers: Readonly<Record<string, (request: ProtoMessage) => ProtoMessage | Promise<ProtoMessage>>> = {};
  readonly #client: PeerServiceClient;
  readonly #stream: ClientDuplexStream<ProtoMessage, ProtoMessage>;

  private constructor(client: PeerServiceClient) {
    this.#client = client;
    this.#stream = client.connect();
    this.#stream.on('data', (message: ProtoMessage) => this.#receive(message));
    for (const event of ['error', 'end', 'close']) this.#stream.on(event, () => (this.isClosed = true));
  }

  /** @param directory where to write the modified .proto file. */
  static async dial(address: string, directory: string, changes: ProtoChanges): Promise<ProtoPeer> {
    const folder = join(directory, 'minichain/v1');
    mkdirSync(folder, { recursive: true });
    let proto = readFileSync(join(PROTO_DIR, 'minichain/v1/peer.proto'), 'utf8');
    for (const [text, replacement] of changes) {
      if (!proto.includes(text)) throw new Error(`peer.proto does not have ${JSON.stringify(text)}`);
      proto = proto.replace(text, replacement);
    }
    writeFileSync(join(folder, 'peer.proto'), proto);
    const definition = await load('minichain/v1/peer.proto', {
      includeDirs: [directory, PROTO_DIR],
      keepCase: true,
      oneofs: true,
      longs: String,
    });
    const { minichain } = loadPackageDefinition(definition) as unknown as {
      minichain: { v1: { PeerService: new (address: string, creds: unknown) => PeerServiceClient } };
    };
    return new ProtoPeer(new minichain.v1.PeerService(address, credentials.createInsecure()));
  }

  send(message: ProtoMessage): void {
    this.#stream.write(message);
  }

  /** Exchanges Hello and Proof with the dialled node, using a newly generated key. */
  async greet(own: OwnHello): Promise<void> {
    const { hello, prove } = newHandshake(own);
    this.send({ hello });
    const theirs = (await this.next('hello'))['hello'] as TheirHello;
    this.send({ proof: prove(theirs) });
  }

  /** Waits for the first matching message with this body. It may already have been received. */
  async next(body: string, isWanted: (message: ProtoMessage) => boolean = () => true): Promise<ProtoMessage> {
    return waitFor(`a ${body}`, () => {
      if (this.isClosed) throw new Error(`the session is over: ${JSON.stringify(this.received.at(-1))}`);
      return this.received.find((message) => message.body === body && isWanted(message));
    });
  }

  close(): void {
    this.#stream.end();
    this.#client.close();
  }

  #receive(message: ProtoMessage): void {
    this.received.push(message);
    const answer = this.answers[message.body ?? ''];
    if (answer !== undefined && message.id !== undefined && message.id !== 0) {
      const reply = (body: ProtoMessage): void => this.send({ in_reply_to: message.id!, ...body });
      const body = answer(message);
      if (body instanceof Promise) void body.then(reply);
      else reply(body);
    }
  }
}
