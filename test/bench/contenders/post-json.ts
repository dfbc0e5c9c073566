import { request, type Agent } from 'node:http';

export interface JsonPost {
  readonly agent: Agent;
  readonly port: number;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/**
 * Posts JSON and returns the parsed response body, whatever the status.
 * @throws Error if the response is not JSON.
 */
export function postJson<T>({ agent, port, path, headers = {}, body }: JsonPost): Promise<T> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path, method: 'POST', agent, headers };
    const call = request(options, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.once('end', () => {
        try {
          resolve(JSON.parse(text) as T);
        } catch {
          reject(new Error(`POST ${path}: ${response.statusCode} ${text}`));
        }
      });
    });
    call.once('error', reject).end(JSON.stringify(body));
  });
}
