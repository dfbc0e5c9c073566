import type { JSX } from 'preact';
import type { TransactionStatus } from '../../../client/answers.js';
import { decodeHeader } from '../../../consensus/header.js';
import { loadNames, nameOf, SignerName } from '../history/signer.jsx';
import { homeUrl } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { useAnswer } from '../../../page/ui/use-answer.js';

/** Names the author of a single entry. Its block's time decides whether the key was valid. */
export function EntrySigner({ entry: { author, block } }: { readonly entry: TransactionStatus }): JSX.Element | null {
  const { value } = useAnswer(`${author} ${block?.hash}`, async () => {
    await loadNames();
    return nameOf({ author: author ?? null, time: block === null ? undefined : await timeAt(block.index) });
  });
  return value === undefined ? null : (
    <p>
      <SignerName {...value} />
    </p>
  );
}

async function timeAt(height: number): Promise<number | undefined> {
  const [header] = (await request(homeUrl(), 'GET /headers', { query: { from: height, limit: 1 } })).headers;
  return header === undefined ? undefined : decodeHeader(Buffer.from(header, 'hex')).time;
}
