import { Module } from '@nestjs/common';
import { NODE_CONFIG } from '../../base/common/injection-keys.js';
import { Warnings } from '../../base/common/warnings.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { QuotasService } from './quotas.service.js';
import { Tokens } from './tokens.js';

const tokens = {
  provide: Tokens,
  useFactory: ({ http }: NodeConfig) => new Tokens(http),
  inject: [NODE_CONFIG],
};

@Module({ providers: [tokens, QuotasService], exports: [Tokens, QuotasService] })
export class TokensModule {
  constructor(quotas: QuotasService, warnings: Warnings) {
    warnings.register('tokens', () => quotas.fileWarning);
  }
}
