import type { HistoryRow } from '../../../client/answers.js';
import { decodeRecord, readEnvelope, type Envelope } from '../../../common/read-envelope.js';

/** When the held parts exceed either limit, the oldest record is given up. */
export const MAX_HELD_CHARS = 64 * 1024 * 1024;
const MAX_HELD_PARTS = 10_000;
/** Measured in block time, so that the result does not depend on when the history is read. */
const MAX_WAIT_SECONDS = 24 * 60 * 60;

/** A record has the place and id of the entry that completed it. */
export interface JoinedRow extends HistoryRow {
  readonly record?: Pick<Envelope, 'keys' | 'run' | 'seq'> & { readonly ids: readonly string[] };
  readonly base64?: string | undefined;
  /** Marks an envelope that could not be joined or decoded. Its `data` is unchanged. */
  readonly partial?: true;
}

export interface JoinerState {
  readonly held: readonly HistoryRow[];
  /** The highest block that completed a record begun in an earlier block. */
  readonly spannedHeight: number;
}

interface Part {
  readonly row: HistoryRow;
  readonly envelope: Envelope;
}

/** Turns entries into records. Every entry comes out once: unchanged, within a record, or marked as partial. */
export class Joiner {
  /** Incomplete records, oldest first, each with its parts by number. */
  readonly #open = new Map<string, { readonly time: number; readonly parts: Map<number, Part> }>();
  #heldChars = 0;
  #heldParts = 0;
  #spannedHeight: number;

  constructor({ held, spannedHeight }: JoinerState = { held: [], spannedHeight: 0 }) {
    this.#spannedHeight = spannedHeight;
    for (const row of held) this.#take(row);
  }

  get state(): JoinerState {
    const held = [...this.#open.values()].flatMap(({ parts }) => [...parts.values()].map(({ row }) => row));
    return { held, spannedHeight: this.#spannedHeight };
  }

  /** Returns the rows that are ready after this entry. */
  add(row: HistoryRow): JoinedRow[] {
    const ready = this.#take(row);
    const givenUp: JoinedRow[] = [];
    for (const [id, { time }] of this.#open) {
      const isFull = this.#heldChars > MAX_HELD_CHARS || this.#heldParts > MAX_HELD_PARTS;
      if (!isFull && row.time - time <= MAX_WAIT_SECONDS) break;
      givenUp.push(...this.#close(id).map(asPartial));
    }
    return [...givenUp, ...ready];
  }

  /** Gives up all incomplete records. */
  end(): JoinedRow[] {
    return [...this.#open.keys()].flatMap((id) => this.#close(id).map(asPartial));
  }

  /** Returns a joiner without the blocks above `height`, or undefined if that needs parts that are no longer held. */
  rewound(height: number): Joiner | undefined {
    const { held, spannedHeight } = this.state;
    if (spannedHeight > height) return undefined;
    return new Joiner({ held: held.filter((row) => row.height <= height), spannedHeight });
  }

  #take(row: HistoryRow): JoinedRow[] {
    const envelope = readEnvelope(row.data);
    if (envelope === undefined) return [row];
    const part = { row, envelope };
    const { keys, run, seq, parts, encoding } = envelope;
    const id = JSON.stringify([row.author, keys, run, seq, parts, encoding]);
    const record = this.#open.get(id) ?? { time: row.time, parts: new Map<number, Part>() };
    const rival = record.parts.get(envelope.part);
    if (rival?.envelope.line === envelope.line) return [asPartial(part)];
    // Nothing tells which of two different parts with one number is genuine.
    if (rival !== undefined) return [...this.#close(id), part].map(asPartial);
    if (record.parts.size + 1 === parts) return this.#join(this.#close(id), part);
    record.parts.set(envelope.part, part);
    this.#open.set(id, record);
    this.#heldChars += row.data.length;
    this.#heldParts += 1;
    return [];
  }

  #join(earlier: readonly Part[], last: Part): JoinedRow[] {
    const parts = [...earlier, last];
    const content = decodeRecord(parts.map(({ envelope }) => envelope));
    if (content === undefined) return parts.map(asPartial);
    if (earlier.some(({ row }) => row.height < last.row.height)) this.#spannedHeight = last.row.height;
    const { keys, run, seq } = last.envelope;
    const ids = parts.map(({ row }) => row.id);
    return [{ ...last.row, data: content.text, base64: content.base64, record: { keys, run, seq, ids } }];
  }

  #close(id: string): Part[] {
    const parts = [...(this.#open.get(id)?.parts.values() ?? [])];
    this.#open.delete(id);
    for (const { row } of parts) this.#heldChars -= row.data.length;
    this.#heldParts -= parts.length;
    return parts;
  }
}

function asPartial({ row }: Part): JoinedRow {
  return { ...row, partial: true };
}
