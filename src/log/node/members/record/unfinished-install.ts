import type { Database } from '../../../../node/base/storage/database.js';
import { openStoredText } from '../../../../node/base/storage/stored-text.js';

/** A marker that is set until `member recover --install` has written both the versions and the vote record. */
export class UnfinishedInstall {
  constructor(private readonly database: Database) {}

  /** The id of the version that is being installed. */
  get versionId(): string | undefined {
    return openStoredText(this.database, 'member_installing').load() || undefined;
  }

  begin(versionId: string): void {
    openStoredText(this.database, 'member_installing').save(versionId, 'now');
  }

  end(): void {
    this.begin('');
  }
}
