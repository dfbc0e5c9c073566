// Runs in a pod of the test's namespace, as `node --input-type=module --eval SOURCE COMMAND ARGUMENTS`.
import { existsSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';

const POST_INTERVAL_MS = 100;

/** Uses a new connection, so that each request depends on the current endpoints of the service. */
function send(host, path, body) {
  return new Promise((resolve) => {
    const fail = (error) => resolve({ status: 0, body: String(error) });
    const method = body === undefined ? 'GET' : 'POST';
    const headers = { 'content-type': 'application/json' };
    const options = { host, port: 8091, path, method, headers, agent: false, signal: AbortSignal.timeout(60_000) };
    request(options, (response) => {
      text(response).then((content) => resolve({ status: response.statusCode, body: content }), fail);
    })
      .on('error', fail)
      .end(JSON.stringify(body));
  });
}

const commands = {
  post: (host, data) => send(host, '/blocks?wait=final', { data }),

  /** Posts to the service, without retries, until /tmp/stop exists. */
  async load() {
    const [accepted, refused] = [[], []];
    for (let count = 0; !existsSync('/tmp/stop'); count++) {
      const response = await send('minichain', '/blocks', { data: `load ${count}` });
      if (response.status === 202) accepted.push(JSON.parse(response.body).id);
      else refused.push(response);
      await pause(POST_INTERVAL_MS);
    }
    return { accepted, refused };
  },

  /** Returns the responses for those entries that do not become final. */
  async notFinal(host, ...ids) {
    const failures = [];
    for (const id of ids) {
      const response = await send(host, `/transactions/${id}?wait=final`);
      if (response.status !== 200 || JSON.parse(response.body).final !== true) failures.push(response);
      if (failures.length === 3) break;
    }
    return failures;
  },
};

const [command, ...args] = process.argv.slice(1);
process.stdout.write(JSON.stringify(await commands[command](...args)));
