import { Global, Inject, Module, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from '../common/logging/logger.js';
import { DATABASE, GIVEN_DATABASE, LOGGER, NODE_CONFIG } from '../common/injection-keys.js';
import type { NodeConfig } from '../config/node-config.js';
import { adoptDatabase, openDatabase, type Database } from './database.js';
import { StorageWatch } from './storage-watch.js';

/** Opens the database for all modules, and closes it last, after all writers have stopped. */
@Global()
@Module({
  providers: [
    {
      provide: DATABASE,
      useFactory: (given: Database | undefined, config: NodeConfig, logger: Logger): Database => {
        const log = logger.child({ module: 'storage' });
        return given === undefined ? openDatabase(config.node.dataDir, log) : adoptDatabase(given, log);
      },
      inject: [{ token: GIVEN_DATABASE, optional: true }, NODE_CONFIG, LOGGER],
    },
    StorageWatch,
  ],
  exports: [DATABASE, StorageWatch],
})
export class StorageModule implements OnApplicationShutdown {
  constructor(@Inject(DATABASE) private readonly database: Database) {}

  onApplicationShutdown(): void {
    this.database.close();
  }
}
