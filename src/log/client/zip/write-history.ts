import { Zip, ZipPassThrough, deflateSync, strToU8 } from 'fflate';
import { ENCLOSED_LIST_FILE } from '../../consensus/proofs/history/folder.js';
import { DEFLATED, HAS_DATA_DESCRIPTOR, MAX_ZIP_FILES } from './entries.js';
import { zipError } from './zip-error.js';

/** fflate writes offsets of 32 bits. */
const MAX_BYTES = 4e9;

/** fflate keeps each file's object until the zip ends, and its own ZipDeflate would keep the compressor's buffers. */
class DeflatedFile extends ZipPassThrough {
  override compression = DEFLATED;
  /** A zip stores local time, so a local date is the same in every time zone. */
  override mtime = new Date(2000, 0, 1, 12);

  protected override process(content: Uint8Array): void {
    this.ondata(null, deflateSync(content), true);
  }
}

/** Packs the files of a history's proof one at a time. The same input gives the same bytes everywhere. */
export class HistoryZip {
  readonly #zip: Zip;
  #bytes = 0;
  #files = 0;

  constructor(append: (bytes: Uint8Array<ArrayBuffer>) => void) {
    this.#zip = new Zip((error, bytes) => {
      if (error) throw error;
      this.#bytes += bytes.length;
      append(bytes);
    });
  }

  /** @throws ProofError if the zip is full. */
  add(name: string, text: string): void {
    if (++this.#files > MAX_ZIP_FILES || this.#bytes > MAX_BYTES) throw zipError('is full', 'write a folder instead');
    const file = new DeflatedFile(name);
    // fflate omits this flag from the directory, and 7-Zip reports the difference. fflate shifts `flag` left by one bit.
    Object.assign(file, { flag: HAS_DATA_DESCRIPTOR >> 1 });
    this.#zip.add(file);
    file.push(strToU8(text), true);
  }

  /** @param members the text of `GET /members/export`. */
  end(members: string): void {
    this.add(ENCLOSED_LIST_FILE, members);
    this.#zip.end();
  }
}
