// Entry point of Learn.cmd and Class.cmd: runs the nodes in this window and opens their page in the browser.
import { spawn } from 'node:child_process';
import { get } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const NODE = 'http://127.0.0.1:8091';
const STATUS_TIMEOUT_MS = 5_000;
const isClass = process.argv.splice(2)[0] === 'class';
const page = `${NODE}/?${isClass ? 'present' : 'learn'}`;

/** The status of the first node; undefined while no minichain responds. */
function readStatus() {
  return new Promise((resolve) => {
    const none = () => resolve(undefined);
    get(`${NODE}/status`, { agent: false, signal: AbortSignal.timeout(STATUS_TIMEOUT_MS) }, (answer) => {
      json(answer)
        .then((status) => resolve(status.peers === undefined ? undefined : status))
        .catch(none);
    }).on('error', none);
  });
}

function openPage() {
  const browser = spawn('cmd', ['/d', '/c', 'start', '', page], { stdio: 'ignore', windowsHide: true });
  browser.on('error', () => console.log(`Open ${page} in your browser.`));
}

async function openWhenConnected() {
  while ((await readStatus())?.peers.connected !== 2) await sleep(200, undefined, { ref: false });
  openPage();
}

const running = await readStatus();
if (running !== undefined && (running.class === true) === isClass) {
  // The user closed the page and wants to reopen it.
  openPage();
} else if (running !== undefined) {
  const [wanted, other] = isClass ? ['Class', 'Learn'] : ['Learn', 'Class'];
  console.error(
    `${other} is still open, and only one of the two can run at a time.\n` +
      `First close the ${other} window (the one with text, titled "minichain: ${other}").\nThen open ${wanted} again.`,
  );
  process.exitCode = 1;
} else {
  console.log(`Your browser opens ${page} once three nodes are connected.\nTo stop, close this window.\n`);
  if (isClass) {
    console.log(
      'Phones can connect only if the firewall allows it. If Windows asks about Node.js, allow it for the type of network\n' +
        'that you are on. If Windows does not ask and no phone can connect, an administrator has to allow this program:\n' +
        `${process.execPath}\n`,
    );
  }
  process.env.MINICHAIN_NODE_LOG_LEVEL ??= 'error';
  process.argv.push('cluster', isClass ? '--class' : '--fresh');
  void openWhenConnected();
  await import('./scripts/minichain.mjs');
}
