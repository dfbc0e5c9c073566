// Sends audit events to a node. See "OpenTelemetry" in docs/log/log-pipes.md.
import { OTLPLogExporter } from '@opentelemetry/exporter-logs-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { BatchLogRecordProcessor, LoggerProvider } from '@opentelemetry/sdk-logs';

class RetryingExporter extends OTLPLogExporter {
  export(records, done) {
    super.export(records, (result) => {
      if (!result.error) {
        done(result);
        return;
      }
      console.error(`audit log: ${result.error}`, result.error.data ?? '');
      const half = records.length >> 1;
      if (result.error.code === 413 && half > 0) {
        this.export(records.slice(0, half), () => this.export(records.slice(half), done));
      } else {
        setTimeout(() => this.export(records, done), 2000);
      }
    });
  }
}
const exporter = new RetryingExporter({
  url: 'http://127.0.0.1:8091/v1/logs',
  headers: { Authorization: `Bearer ${process.env.MINICHAIN_TOKEN}` },
  compression: 'gzip',
  timeoutMillis: 60_000,
});
const limits = { maxExportBatchSize: 100, maxQueueSize: 100_000, exportTimeoutMillis: 2 ** 31 - 1 };
const resource = resourceFromAttributes({ 'minichain.key': 'app/otel' });
export const provider = new LoggerProvider({
  resource,
  processors: [new BatchLogRecordProcessor({ exporter, ...limits })],
});
export const audit = (body, attributes) => provider.getLogger('audit').emit({ body, attributes });
