// Run by crash-commit.full.spec.ts against the built node. Accepts blocks and kills its own process inside a commit, either
// at the SQL statement that `trigger` names or after the last statement.
import { readFileSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { pathToFileURL } from 'node:url';

// Speeds up loading the roughly 2,000 modules of the built node.
enableCompileCache();
const [root, dataDir, blocksFile, trigger] = process.argv.slice(2);
const load = (path) => import(pathToFileURL(`${root}/dist/${path}`).href);
const [{ createNode }, { parseConfig }, { decodeBlock }, { DATABASE }, { logAdditions }] = await Promise.all([
  load('node/node.js'),
  load('node/base/config/load-config.js'),
  load('consensus/block.js'),
  load('node/base/common/injection-keys.js'),
  load('log/node/addition.js'),
]);
const env = {
  MINICHAIN_NODE_NODE_ID: 'dying',
  MINICHAIN_NODE_HTTP_PORT: '0',
  MINICHAIN_NODE_P2P_PORT: '0',
  MINICHAIN_NODE_DATA_DIR: dataDir,
  MINICHAIN_NODE_LOG_LEVEL: 'silent',
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '0',
};
const node = await createNode(parseConfig({ env }), { additions: logAdditions });
const blocks = JSON.parse(readFileSync(blocksFile, 'utf8')).map((raw) => decodeBlock(Buffer.from(raw, 'hex')));
const die = () => process.kill(process.pid, 'SIGKILL');
const database = node.app.get(DATABASE);
// A small cache makes the unfinished commit spill pages to the write-ahead log, as a large commit would.
database.pragma('cache_size = 10');
database.function('die', { directOnly: false }, () => void die());
database.pragma('trusted_schema = ON');
if (trigger === 'at the end') node.chain.events.on('committing', die);
else database.exec(`CREATE TEMP TRIGGER dying AFTER ${trigger} BEGIN SELECT die(); END`);
node.chain.acceptBatch(blocks.map((block) => node.chain.validator.verify(block)));
// Stays alive, because the entry index is written in later event-loop iterations.
setTimeout(() => process.exit(0), 20_000);
