import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { ShapeView } from '../../../client/answers.js';
import { SHAPES, type ShapeName } from '../../../client/lab/lab-shapes.js';
import { taskQueue } from '../../../common/task-queue.js';
import { t } from '../../../page/model/format.js';
import { shape } from './calls.js';
import { lab, labNodes } from './lab.js';
import { run } from './send-calls.js';

const DELAYS_MS = [0, 100, 300, 1_000];
const FREE: ShapeView = { name: 'free', delayMs: 0 };

/** Shows the network's shape and the delay of its links, regardless of which client set them, and changes them. */
export function ShapeControl(): JSX.Element {
  // Shown until the nodes have responded, so that a quick second choice builds on the first.
  const [wish, setWish] = useState<ShapeView>();
  const [sending] = useState(taskQueue);
  const shown = wish ?? lab.value?.shape ?? FREE;
  const choose = (choice: ShapeView): void => {
    setWish(choice);
    void sending.run(async () => {
      await run(sentenceOf(choice), shape(choice.name, choice.delayMs));
      setWish((latest) => (latest === choice ? undefined : latest));
    });
  };
  const delays = [...new Set([...DELAYS_MS, shown.delayMs])].toSorted((a, b) => a - b);
  return (
    <div class="shape-control">
      <select
        aria-label={t('map.shape.choose')}
        title={t('map.shape.choose')}
        value={shown.name}
        onChange={(event) => choose({ ...shown, name: event.currentTarget.value as ShapeName })}
      >
        {SHAPES.map((name) => (
          <option key={name} value={name}>
            {t(`map.shape.${name}`)}
          </option>
        ))}
      </select>
      <select
        aria-label={t('map.shape.delay.choose')}
        title={t('map.shape.delay.choose')}
        value={shown.delayMs}
        onChange={(event) => choose({ ...shown, delayMs: Number(event.currentTarget.value) })}
      >
        {delays.map((ms) => (
          <option key={ms} value={ms}>
            {ms === 0 ? t('map.shape.delay.none') : t('map.shape.delay', { ms: String(ms) })}
          </option>
        ))}
      </select>
    </div>
  );
}

export function ShapeNote(): JSX.Element {
  return <p class="shape-note">{sentenceOf(lab.value?.shape ?? FREE)}</p>;
}

function sentenceOf({ name, delayMs }: ShapeView): string {
  const form = t(`map.shape.${name}.holds`, { nodeId: labNodes.value[0]?.nodeId ?? '' });
  return delayMs === 0 ? form : `${form} ${t('map.shape.delay.holds', { ms: String(delayMs) })}`;
}
