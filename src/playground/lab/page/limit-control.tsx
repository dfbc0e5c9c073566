import type { JSX } from 'preact';
import type { LimitInput } from '../../../client/answers.js';
import { t } from '../../../page/model/format.js';
import { setLimit } from './calls.js';
import { labs, rules } from './lab.js';
import { run } from './send-calls.js';

const LIMITS = [1, 2, 3, 5];
/** The limit that the page suggests to break away from, if no node has one. */
const USUAL_LIMIT = 2;

/** Shows the node's limit, regardless of which client set it, and changes it. */
export function LimitControl({ nodeId }: { readonly nodeId: string }): JSX.Element {
  const own = labs.value.get(nodeId)?.limit;
  const others = rules.value.find((node) => node.nodeId !== nodeId && node.limit !== undefined)?.limit;
  const limits = [...new Set([...LIMITS, own?.max ?? USUAL_LIMIT])].toSorted((a, b) => a - b);
  const current = own === undefined ? 'none' : own.breakAway ? 'breakAway' : String(own.max);
  const wishOf = (choice: string): LimitInput => {
    if (choice === 'breakAway') return { max: (others ?? own)?.max ?? USUAL_LIMIT, breakAway: true };
    return { max: choice === 'none' ? null : Number(choice) };
  };
  const choose = async (select: HTMLSelectElement): Promise<void> => {
    const wish = wishOf(select.value);
    // Only the node's response changes what is shown, because the wish may be refused.
    select.value = current;
    await run(t('limit.done', { nodeId }), setLimit({ ...wish, nodes: [nodeId] }));
  };
  const name = t('limit.name', { nodeId });
  return (
    <select aria-label={name} title={name} value={current} onChange={(event) => void choose(event.currentTarget)}>
      <option value="none">{t('limit.none')}</option>
      {limits.map((max) => (
        <option key={max} value={max}>
          {t('limit.max', { max })}
        </option>
      ))}
      <option value="breakAway">{t('limit.breakAway')}</option>
    </select>
  );
}
