// Probes a node in a loop. Runs on its own thread, so that the attacking code does not distort the measured latencies.
import { request } from 'node:http';
import { parentPort, workerData } from 'node:worker_threads';

const { port, from, paths, pauseMs, timeoutMs } = workerData;
const samples = [];
const state = { isStopped: false };

/** Sends one request on a new connection, as a real health probe does. */
function probe(path) {
  return new Promise((resolve) => {
    const startMs = performance.now();
    const done = (status) => resolve({ path, status, ms: performance.now() - startMs });
    request({ host: '127.0.0.1', port, path, localAddress: from, agent: false, timeout: timeoutMs }, (response) => {
      response.on('end', () => done(response.statusCode)).on('error', () => done(0));
      response.resume();
    })
      .on('timeout', function () {
        this.destroy();
      })
      .on('error', () => done(0))
      .end();
  });
}

parentPort.once('message', () => (state.isStopped = true));
for (let n = 0; !state.isStopped; n++) {
  samples.push(await probe(paths[n % paths.length]));
  await new Promise((resolve) => setTimeout(resolve, pauseMs));
}
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, not a window
parentPort.postMessage(samples);
