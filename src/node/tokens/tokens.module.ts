import { Module } from '@nestjs/common';
import { OpsModule } from '../ops/ops.module.js';
import { QuotasService } from './quotas.service.js';

@Module({ imports: [OpsModule], providers: [QuotasService], exports: [QuotasService] })
export class TokensModule {}
