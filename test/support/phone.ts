import { get, type IncomingMessage } from 'node:http';
import { createKernel, loadKernel } from '../../src/node/core/miner/kernel/kernel.js';
import { waitFor } from './wait.js';

interface Work {
  readonly work: string;
  readonly height: number;
  readonly entries: number;
  readonly header: string;
  readonly shareTarget: string;
  readonly tries: number;
}

export interface PhoneAnswer {
  readonly status: number;
  readonly headers: Headers;
  readonly json: Record<string, unknown>;
}

/**
 * The hashing kernel. All phones in the process can share it, because each phone loads its own job into it before
 * trying nonces.
 */
const kernel = createKernel(loadKernel());

/** Simulates the phone page without a browser. */
export class Phone {
  readonly events: { readonly event: string; readonly data: Record<string, unknown> }[] = [];
  work: Work | undefined;
  isClosed = true;
  #nonce = 0;
  #response: IncomingMessage | undefined;

  private constructor(
    private readonly origin: string,
    readonly id: string,
    readonly number: number,
    readonly name: string,
  ) {}

  /** @param link the join URL from the QR code. */
  static async join(link: string, name: string, rate?: number): Promise<Phone> {
    const { origin, searchParams } = new URL(link);
    const { status, json } = await postTo(`${origin}/join`, { code: searchParams.get('r'), name, rate });
    if (status !== 201) throw new Error(`${status} ${String(json['code'])}`);
    const phone = new Phone(origin, String(json['id']), Number(json['number']), String(json['name']));
    await phone.connect();
    return phone;
  }

  /** Opens or reopens the event stream that delivers work. */
  async connect(): Promise<void> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${this.origin}/work/${this.id}`, { agent: false }, resolve).on('error', reject);
    });
    if (response.statusCode !== 200) {
      response.destroy();
      throw new Error(`GET /work: ${response.statusCode}`);
    }
    this.isClosed = false;
    this.#response = response;
    let rest = '';
    response.setEncoding('utf8').on('data', (chunk: string) => {
      const messages = (rest + chunk).split('\n\n');
      rest = messages.pop()!;
      for (const message of messages) this.#parse(message);
    });
    response.on('error', () => {}).on('close', () => (this.isClosed = true));
  }

  disconnect(): void {
    this.#response?.destroy();
  }

  async waitForWork(): Promise<Work> {
    return waitFor('work for the phone', () => this.work);
  }

  /** The latest event of this kind. */
  latest(event: string): Record<string, unknown> | undefined {
    return this.events.findLast((candidate) => candidate.event === event)?.data;
  }

  /** Tries `count` nonces, submits those that meet the share target, and returns the node's responses. */
  async try(count: number): Promise<Record<string, unknown>[]> {
    const { work } = this;
    if (work === undefined || this.isClosed) return [];
    kernel.setJob(Buffer.from(work.header, 'hex'), Buffer.from(work.shareTarget, 'hex'));
    const nonces: number[] = [];
    const end = this.#nonce + count;
    while (this.#nonce < end) {
      const offset = kernel.scan(this.#nonce, end - this.#nonce);
      this.#nonce = offset < 0 ? end : this.#nonce + offset + 1;
      if (offset >= 0) nonces.push(this.#nonce - 1);
    }
    return Promise.all(nonces.map(async (nonce) => (await this.found(nonce, work.work)).json));
  }

  found(nonce: unknown, work: unknown = this.work?.work): Promise<PhoneAnswer> {
    return this.post('/found', { id: this.id, work, nonce });
  }

  say(text: unknown): Promise<PhoneAnswer> {
    return this.post('/entries', { id: this.id, text });
  }

  post(path: string, body: unknown, headers: Record<string, string> = {}): Promise<PhoneAnswer> {
    return postTo(this.origin + path, body, headers);
  }

  #parse(message: string): void {
    const [, event, data] = /^event: (\w+)\ndata: (.*)$/s.exec(message) ?? [];
    if (event === undefined) return;
    const parsed = JSON.parse(data!) as Record<string, unknown>;
    this.events.push({ event, data: parsed });
    if (event !== 'work') return;
    this.work = parsed as unknown as Work;
    this.#nonce = 0;
  }
}

export async function postTo(url: string, body: unknown, headers: Record<string, string> = {}): Promise<PhoneAnswer> {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  });
  const text = await response.text();
  return { status: response.status, headers: response.headers, json: text === '' ? {} : JSON.parse(text) };
}
