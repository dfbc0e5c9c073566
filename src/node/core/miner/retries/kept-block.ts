import { TransientFault } from '../../../base/common/transient-fault.js';
import { isStorageFull } from '../../../base/storage/storage-errors.js';

/** Keeps a block that could not be stored because of a temporary fault (another program's lock, a full disk). */
export class KeptBlock<Found> {
  found: Found | undefined;
  /**
   * Whether the last attempt to store a block failed. The next block is then stored before it is sent, so that peers do
   * not receive many blocks with the same parent.
   */
  isStorageFailing = false;

  keepIfTemporary(found: Found, error: unknown): void {
    this.isStorageFailing = true;
    this.found = error instanceof TransientFault || isStorageFull(error) ? found : undefined;
  }

  onStored(): void {
    this.isStorageFailing = false;
    this.found = undefined;
  }
}
