import { guestLabel } from '../../common/guest-label.js';
import { plural } from '../../common/words.js';
import { begin, onStage } from '../play/play-scenario.js';
import { withSolution, type Attempt, type Mark } from './solution.js';

const BLOCKS = 3;
const nodeIds = ['node-1', 'node-2', 'node-3'];
const settings = {
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '3',
  MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
  MINICHAIN_LAB_ENABLED: 'true',
  MINICHAIN_CLASS_PORT: '0',
  MINICHAIN_CLASS_SPACING_SECONDS: '1',
};

/** Lets the program mine for three nodes, until it has its blocks; with `live` the nodes then stay, to be looked at. */
export function mineYourName(attempt: Attempt & { readonly live?: boolean }): Promise<Mark[]> {
  return onStage({ nodeIds, settings }, attempt, async (stage) => {
    await begin({ nodeIds, first: nodeIds }, stage);
    const { url } = await stage.ask('node-1', 'POST /class/settings', { body: { mode: 'fastest' } });
    if (attempt.live) attempt.terminal.stdout.write(`Watch it at ${stage.client('node-1').url} (Ctrl-C ends it)\n`);
    const best = async () =>
      (await stage.ask('node-1', 'GET /class', {})).guests.sort((a, b) => b.blocks - a.blocks)[0];
    const fault = await withSolution(attempt, { ROOM: url }, async (solution) => {
      const isDone = async (): Promise<boolean> =>
        ((await best())?.blocks ?? 0) >= BLOCKS || solution.fault !== undefined;
      await stage.until(Infinity, isDone);
      return solution.fault;
    });
    const { name, number = 0, shares = 0, blocks = 0 } = (await best()) ?? {};
    let taken = 0;
    await stage.until(5_000, async () => {
      const chains = await Promise.all(nodeIds.map((id) => stage.ask(id, 'GET /chain', { query: { limit: 1_000 } })));
      taken = Math.min(
        ...chains.map((chain) => chain.blocks.filter(({ miner }) => miner === guestLabel(number)).length),
      );
      return taken >= blocks;
    });
    if (attempt.live && taken > 0) await stage.until(attempt.seconds * 1000, async () => false);
    const why = taken < BLOCKS ? `, and ${BLOCKS} are needed; ${fault ?? 'a node lacks some'}` : '';
    const hint = name && shares === 0 ? ': read what POST /found answers, and check the order of bytes' : '';
    return [
      { points: 2, isEarned: name !== undefined, reason: name ? `It joined as "${name}"` : 'It did not join' },
      { points: 3, isEarned: shares > 0, reason: `${plural(shares, 'nonce')} met the target${hint}` },
      { points: 5, isEarned: taken >= BLOCKS, reason: `All nodes took ${plural(taken, 'block')} from it${why}` },
    ];
  });
}
