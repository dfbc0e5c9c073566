// What each import becomes in the worker's script if it cannot run in a browser. See ../README.md.

export interface Replacement {
  /** A package, or a file in ../replacements, all of whose exports the module gets. */
  readonly from?: string;
  /** Source text, for exports that need another form. */
  readonly code?: string;
  /** Names that come from ../replacements/small-parts.ts. */
  readonly small?: string;
  /** Functions that do nothing. Each also serves as a decorator, a base class or an object without properties. */
  readonly inert?: string;
  /** Functions that throw, because nothing in the tab should call them. */
  readonly absent?: string;
}

const METRICS = ['Counter', 'Gauge', 'Histogram', 'Registry'].map(
  (name) => `export { default as ${name} } from 'prom-client/lib/${name.toLowerCase()}.js';`,
);

/** The build fails on an import of any other module of Node.js, or of any other name from these. */
export const ES_MODULES: Readonly<Record<string, Replacement>> = {
  async_hooks: { small: 'AsyncResource', inert: 'AsyncLocalStorage' },
  buffer: { from: './buffer.ts' },
  child_process: { absent: 'spawnSync' },
  crypto: { from: './crypto.ts', inert: 'constants', absent: 'X509Certificate' },
  diagnostics_channel: { inert: 'channel tracingChannel subscribe unsubscribe' },
  dns: {},
  'dns/promises': { absent: 'lookup' },
  fs: {
    from: './fs.ts',
    inert: 'constants',
    absent: `accessSync closeSync createWriteStream fdatasyncSync fstatSync fsyncSync mkdirSync openSync readSync
      readlinkSync realpathSync renameSync statSync statfsSync truncateSync write writeFileSync writeSync`,
  },
  'fs/promises': { absent: 'access open readFile rm stat unlink utimes' },
  http: { from: './http.ts', absent: 'request' },
  http2: { inert: 'constants Http2ServerResponse' },
  https: { absent: 'createServer request' },
  module: { absent: 'createRequire' },
  net: { small: 'isIP isIPv4 isIPv6 BlockList', inert: 'Server Socket', absent: 'connect createServer' },
  os: {
    small: 'availableParallelism hostname totalmem',
    inert: 'networkInterfaces platform',
    absent: 'homedir tmpdir',
  },
  path: { from: 'pathe' },
  perf_hooks: { small: 'performance' },
  stream: {
    code: `import stream from 'readable-stream';
      export const { Readable, Writable, Transform, Stream, finished, pipeline } = stream;`,
    absent: 'duplexPair',
  },
  'stream/promises': { absent: 'finished pipeline' },
  timers: { from: './timers.ts' },
  'timers/promises': { from: './timers-promises.ts' },
  tls: { inert: 'Server', absent: 'connect createSecureContext createServer' },
  tty: { absent: 'isatty' },
  url: { small: 'fileURLToPath' },
  util: { small: 'format inherits inspect isDeepStrictEqual promisify types', inert: 'debuglog', absent: 'styleText' },
  worker_threads: { absent: 'Worker' },
  zlib: { from: './zlib.ts', inert: 'constants', absent: 'gunzipSync gzip' },

  '@fastify/static': {},
  '@grpc/grpc-js': {
    inert: 'makeGenericClientConstructor credentials status Client',
    absent: 'Server ServerCredentials',
  },
  '@grpc/reflection': { absent: 'ReflectionService' },
  '@nestjs/microservices': { inert: 'GrpcStreamCall ServerGrpc' },
  '@nestjs/swagger': {
    inert: `ApiAcceptedResponse ApiBody ApiConsumes ApiExcludeEndpoint ApiHeader ApiOkResponse ApiOperation ApiProduces
      ApiTags`,
  },
  'prom-client': { code: METRICS.join('\n'), inert: 'collectDefaultMetrics' },
};

const NO_SCHEMAS = "module.exports = () => () => { throw new Error('the routes use zod, not the schemas of Fastify') }";

/** The source text of modules that packages `require`, and whose value is not a set of exports. */
export const COMMONJS_MODULES: Readonly<Record<string, string>> = {
  assert:
    'function ok(value, message) { if (!value) throw new Error(message) } module.exports = Object.assign(ok, { ok })',
  process: 'module.exports = globalThis.process',
  '@fastify/ajv-compiler': NO_SCHEMAS,
  '@fastify/fast-json-stringify-compiler': NO_SCHEMAS,
};

/** Packages that Nest and Fastify load on demand, and that a node in the tab never needs. Loading one throws. */
export const NEVER_LOADED =
  /^(@nestjs\/(websockets|platform-express|microservices\/)|class-(transformer|validator)|file-type|repl|light-my-request|@fastify\/(view|multipart))/;

/** Whole modules that another one replaces. A key is a package, or a path in src. */
export const REPLACED: Readonly<Record<string, string>> = {
  'better-sqlite3': './better-sqlite3.ts',
  events: 'events/events.js',
  'cli/kit/files/out-file.ts': './fs.ts',
  'cli/kit/open/check-ports.ts': './child-node.ts',
  'client/http/node-fetch.ts': './node-fetch.ts',
  'node/base/config/read-first-bytes.ts': './fs.ts',
  'node/api/http/openapi.ts': './served-files.ts',
  'node/api/http/page.ts': './served-files.ts',
  'node/api/ops/process-metrics.ts': './process-state.ts',
  'node/base/common/http/long-answer-turns.ts': './process-state.ts',
  'node/base/signatures/libsodium.ts': './libsodium.ts',
  'playground/cluster/processes/child-node.ts': './child-node.ts',
};
