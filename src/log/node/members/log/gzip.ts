import { promisify } from 'node:util';
import { constants, gzip } from 'node:zlib';

const gzipAsync = promisify(gzip);

/** Reports whether an Accept-Encoding header allows gzip (RFC 9110, section 12.5.3). A missing header does not. */
export function acceptsGzip(header = ''): boolean {
  const weights = new Map(
    header.split(',').map((item): [string, number] => {
      const [coding = '', ...parameters] = item.split(';').map((part) => part.trim().toLowerCase());
      const weight = parameters.find((parameter) => parameter.startsWith('q='));
      return [coding, weight === undefined ? 1 : Number(weight.slice(2))];
    }),
  );
  const weight = weights.get('gzip') ?? weights.get('x-gzip') ?? weights.get('*') ?? 0;
  return weight > 0 && weight >= (weights.get('identity') ?? 0);
}

/**
 * Compresses on the thread pool and at the fastest level, because any client can request an entry bundle of several
 * megabytes.
 */
export function gzipped(bytes: Buffer): Promise<Buffer> {
  return gzipAsync(bytes, { level: constants.Z_BEST_SPEED });
}
