/**
 * Writes the command line and the node, with the packages that they use, into a few files in dist/bundle. They start in less
 * than half the time of the 2,300 modules. Also writes the client library into one file, and copies the files of Swagger UI.
 */
import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const root = fileURLToPath(new URL('..', import.meta.url));
const output = `${root}dist/bundle`;

/** Packages that are not bundled: a native one, and those that Nest and grpc-js load only if somebody asks for them. */
const EXTERNAL =
  /^(better-sqlite3|@nestjs\/(websockets|platform-express)|class-(transformer|validator)|@fastify\/(view|multipart)|@grpc\/proto-loader|amqp.*|ioredis|kafkajs|mqtt|@nats-io\/.*)(\/|$)/;

/** Server reflection reads .proto files of its own with proto-loader. The bundle gets both. */
const REFLECTION = `${root}node_modules/@grpc/reflection/build`;
const isOfReflection = (id = '') => !relative(REFLECTION, id).startsWith('..');

/** A module finds workers, WebAssembly and other files by its own address. In the bundle it keeps the one that it had. */
const addresses = {
  name: 'addresses',
  load(id) {
    if (!id.startsWith(root)) return null;
    const from = isOfReflection(id) ? `reflection/${relative(REFLECTION, id)}` : relative(output, id);
    const urlOf = (path) => `new URL(${JSON.stringify(path)}, import.meta.url)`;
    const pathOf = (path) => `process.getBuiltinModule('node:url').fileURLToPath(${urlOf(path)})`;
    const code = readFileSync(id, 'utf8')
      .replaceAll('import.meta.url', `${urlOf(from)}.href`)
      .replaceAll(/\b(import\.meta\.dirname|__dirname)\b/g, pathOf(dirname(from)))
      .replaceAll(/\b__filename\b/g, pathOf(from));
    return { code, map: existsSync(`${id}.map`) ? JSON.parse(readFileSync(`${id}.map`, 'utf8')) : null };
  },
};

/** An `import` of node:http evaluates all that it exports, and so loads the whole of fetch and WebSocket. */
const http = {
  name: 'http',
  resolveId: (id) => (/^(node:)?http$/.test(id) ? '\0http' : null),
  load: (id) => (id === '\0http' ? "module.exports = process.getBuiltinModule('node:http');" : null),
};

/**
 * Nest makes two formatters of dates as it loads, for a logger that no node uses. That alone reads the data of languages: 8 MiB
 * of memory. So each is made when it is used.
 */
const dates = {
  name: 'dates',
  transform(code, id) {
    if (!/@nestjs\/common\/services\/.*logger\.service\.js$/.test(id)) return null;
    return code.replace(/(?<== )new Intl\.DateTimeFormat\([^;]*\)/, '{ format: (date) => $&.format(date) }');
  },
};

const bundle = await rolldown({
  input: `${root}dist/main.js`,
  platform: 'node',
  external: (id, importer) => EXTERNAL.test(id) && !isOfReflection(importer),
  plugins: [http, addresses, dates],
  logLevel: 'silent',
});
const { output: files } = await bundle.generate({
  dir: output,
  format: 'esm',
  sourcemap: true,
  // Less to read at each start. Names stay, for stack traces and profiles.
  minify: { compress: false, mangle: false, codegen: { removeWhitespace: true } },
});
rmSync(output, { recursive: true, force: true });
mkdirSync(output);
for (const file of files) {
  writeFileSync(`${output}/${file.fileName}`, file.type === 'chunk' ? toAscii(file.code) : file.source);
}
cpSync(`${REFLECTION}/proto/grpc`, `${output}/reflection/proto/grpc`, { recursive: true });

// Its package has more than twice as much, and needs another one that reports each installation to its maker.
const SWAGGER_UI = [
  ...['LICENSE', 'NOTICE', 'favicon-16x16.png', 'favicon-32x32.png', 'swagger-ui.css', 'swagger-ui-bundle.js'],
  ...['swagger-ui-bundle.js.LICENSE.txt', 'swagger-ui-standalone-preset.js'],
];
mkdirSync(`${root}dist/swagger-ui`, { recursive: true });
for (const name of SWAGGER_UI) {
  copyFileSync(`${root}node_modules/swagger-ui-dist/${name}`, `${root}dist/swagger-ui/${name}`);
}

const client = await rolldown({ input: `${root}dist/client/client.js`, platform: 'node', logLevel: 'silent' });
await client.write({ file: `${root}dist/client/node.js`, format: 'esm' });

writeFileSync(`${output}/LICENSES.txt`, licences(files.flatMap((file) => file.moduleIds ?? [])));

/** Most licences want to be told wherever the code goes. */
function licences(modules) {
  const packages = new Set(modules.flatMap((id) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(id)?.[0] ?? []));
  const texts = Array.from(packages, (path) => {
    const { name, version, license } = JSON.parse(readFileSync(`${path}/package.json`, 'utf8'));
    const file = readdirSync(path).find((entry) => /^(licen[cs]e|copying)/i.test(entry));
    return `${name}@${version} (${license})\n\n${file === undefined ? '' : readFileSync(`${path}/${file}`, 'utf8').trim()}`;
  });
  return `${texts.toSorted((one, other) => one.localeCompare(other)).join(`\n\n${'-'.repeat(80)}\n`)}\n`;
}

/** V8 takes twice as long for a file with other characters. */
function toAscii(code) {
  return code.replaceAll(/[^\0-\x7f]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
