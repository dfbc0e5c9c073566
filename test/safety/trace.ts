import { list, plural } from '../../src/common/text/words.js';
import type { Ballot } from './ballots.js';
import { KINDS, type Model, type SavedRecord } from './model.js';
import type { Action, Step } from './network.js';

export function describeStep(model: Model, { member, action }: Step): string {
  return `member ${member + 1} ${describeAction(model, action)}`;
}

function describeAction({ ballots }: Model, action: Action): string {
  if (action.name === 'lose') return 'loses its vote record';
  if (action.name === 'vote') {
    const { cast, record } = action.turn;
    const votes = KINDS.flatMap((kind) => ballots.list(cast[kind]).map((ballot) => `${kind}s ${nameOf(ballot)}`));
    return `${list(votes) || 'casts no vote'} (${certificateOf(record)})`;
  }
  const { record, responses } = action.rebuilt;
  const flagged = responses.filter(({ isLost }) => isLost).length;
  const from = `${plural(responses.length, 'response')}${flagged > 0 ? `, ${flagged} of them with lost votes` : ''}`;
  return `rebuilds its record from ${from}, and resumes after round ${record.forgotten} (${certificateOf(record)})`;
}

const nameOf = ({ hash, round }: Ballot): string => `${hash} in round ${round}`;

function certificateOf({ certified }: SavedRecord): string {
  return certified === undefined ? 'no certificate' : `certified: ${nameOf(certified)}`;
}
