import type { JSX } from 'preact';
import type { Pace } from '../../client/answers.js';
import { describePace, longestShown } from '../../common/chain-words/block-times.js';
import { duration, t } from '../model/format.js';
import { home, homeUrl } from '../model/network.js';
import { request } from '../model/rest.js';
import { Panel } from '../ui/panel.jsx';
import { useAnswer } from '../ui/use-answer.js';

const BLOCKS = 50;
/** Number of recent block intervals that are read out to screen readers. */
const SPOKEN = 10;
/** Radius of a dot. The chart needs this much margin, or dots at its edge would stick out. */
const DOT = 5;

/** An event that the chart shows as a vertical line between two blocks. */
export interface PaceMark {
  readonly afterHeight: number;
  readonly label: string;
}

interface PaceProps {
  readonly mark?: PaceMark | undefined;
}

export function PacePanel({ mark }: PaceProps): JSX.Element {
  const { value: pace } = useAnswer(home.value?.tip?.hash ?? '', () =>
    request(homeUrl(), 'GET /chain/pace', { query: { blocks: BLOCKS } }),
  );
  return (
    <Panel
      title={t('pace.title')}
      url={`${homeUrl()}/chain/pace?blocks=${BLOCKS}`}
      class={`pace ${pace?.nextRetarget == null ? 'fixed' : ''}`}
    >
      {pace !== undefined && pace.blocks.length > 1 && <Chart pace={pace} mark={mark} />}
      {pace !== undefined && <p class="faint">{describePace(pace, duration)}</p>}
    </Panel>
  );
}

/** Coordinates are percentages, so that the chart can have any width without scaling its text. */
function Chart({ pace, mark }: PaceProps & { readonly pace: Pace }): JSX.Element {
  const { blocks, targetSpacingSeconds: goal } = pace;
  const top = longestShown(pace);
  const across = (slot: number): string => `${(100 * (slot + 0.5)) / blocks.length}%`;
  const up = (seconds: number): string => `${100 - (100 * Math.min(Math.max(seconds, 0), top)) / top}%`;
  const hardest = Math.max(...blocks.map(({ hashes }) => hashes));
  const isFixed = pace.nextRetarget === null;
  const markSlot = blocks.findIndex(({ index }) => index === mark?.afterHeight);
  return (
    <figure role="img" aria-label={spoken(pace, mark)}>
      <svg class="times" aria-hidden="true">
        <text class="scale" x="0" y="0" dy="0.8em">
          {formatSeconds(top)}
        </text>
        {goal !== null && (
          <>
            <line class="goal" x1="0" x2="100%" y1={up(goal)} y2={up(goal)} />
            <text class="goal" x="0" y={up(goal)} dy="-0.5em">
              {t('pace.goal', { time: formatSeconds(goal) })}
            </text>
          </>
        )}
        {mark !== undefined && markSlot >= 0 && (
          <svg class="event" x={across(markSlot + 0.5)}>
            <line y2="100%" />
            <text dy="-0.7em" text-anchor={markSlot < blocks.length * 0.75 ? 'middle' : 'end'}>
              {mark.label}
            </text>
          </svg>
        )}
        {blocks.map(({ index, seconds }, slot) =>
          seconds === null ? null : (
            <circle key={index} class={seconds > top ? 'beyond' : ''} cx={across(slot)} cy={up(seconds)} r={DOT}>
              <title>{t('pace.dot', { index, seconds })}</title>
            </circle>
          ),
        )}
      </svg>
      {!isFixed && (
        <svg class="tries" aria-hidden="true">
          {blocks.map(({ index, hashes }, slot) => (
            <rect
              key={index}
              x={`${(100 * slot) / blocks.length}%`}
              y={`${100 - (100 * hashes) / hardest}%`}
              width={`${100 / blocks.length}%`}
              height={`${(100 * hashes) / hardest}%`}
            >
              <title>{t('pace.bar', { index, n: Math.round(hashes) })}</title>
            </rect>
          ))}
        </svg>
      )}
      <figcaption aria-hidden="true">
        <span>{t('ui.block', { height: blocks[0]!.index })}</span>
        <span>{isFixed ? t('pace.dots') : t('pace.dotsAndBars')}</span>
        <span>{t('ui.block', { height: blocks.at(-1)!.index })}</span>
      </figcaption>
    </figure>
  );
}

const formatSeconds = (seconds: number): string => duration(seconds * 1_000).replace(/[.,]0 s/, ' s');

function spoken({ blocks }: Pace, mark: PaceMark | undefined): string {
  const times = blocks.slice(-SPOKEN).flatMap(({ seconds }) => seconds ?? []);
  const event = mark === undefined ? '' : ` ${t('ui.block', { height: mark.afterHeight })}: ${mark.label}`;
  return t('pace.spoken', { times: times.join(', ') }) + event;
}
