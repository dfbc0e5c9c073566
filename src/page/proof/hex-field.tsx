import { useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../model/format.js';
import { changedBytes, marked, shownRanges, shiftedDigit, withDigit, type Segment } from './proof-bytes.js';

interface HexFieldProps {
  readonly name: string;
  readonly hex: string;
  /** The original value. Bytes that differ from it are highlighted. */
  readonly before: string;
  readonly segments?: readonly Segment[];
  readonly onChange: (hex: string) => void;
}

/**
 * An editor for hex digits. A click increments a digit. The left and right arrow keys move the cursor, the up and down
 * keys change the digit, and typing a digit replaces it.
 */
export function HexField({ name, hex, before, segments = [], onChange }: HexFieldProps): JSX.Element {
  const [chosen, setChosen] = useState(0);
  const box = useRef<HTMLDivElement>(null);
  const changed = new Set(changedBytes(hex, before));
  const ranges = shownRanges(hex.length / 2, [...changed]);
  const digits = ranges.flatMap(([from, to]) => Array.from({ length: 2 * (to - from) }, (_, i) => 2 * from + i));
  const cursor = digits.includes(chosen) ? chosen : 0;

  const move = (to: number | undefined): void => {
    if (to === undefined) return;
    setChosen(to);
    box.current?.querySelector<HTMLElement>(`[data-at="${to}"]`)?.focus();
  };
  const stepDigit = (at: number, by: number): void => onChange(withDigit(hex, at, shiftedDigit(hex[at]!, by)));
  const onClick = ({ target }: MouseEvent): void => {
    const at = (target as HTMLElement).dataset['at'];
    if (at === undefined) return;
    setChosen(Number(at));
    stepDigit(Number(at), 1);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const index = digits.indexOf(cursor);
    const { key } = event;
    if (key === 'ArrowRight') move(digits[index + 1]);
    else if (key === 'ArrowLeft') move(digits[index - 1]);
    else if (key === 'Home') move(digits[0]);
    else if (key === 'End') move(digits.at(-1));
    else if (key === 'ArrowUp') stepDigit(cursor, 1);
    else if (key === 'ArrowDown') stepDigit(cursor, -1);
    else if (/^[0-9a-f]$/i.test(key)) {
      onChange(withDigit(hex, cursor, key.toLowerCase()));
      move(digits[index + 1]);
    } else return;
    event.preventDefault();
  };

  const byte = (at: number): JSX.Element => (
    <span key={at} class={changed.has(at) ? 'byte changed' : 'byte'}>
      {[2 * at, 2 * at + 1].map((digit) => (
        <button
          key={digit}
          type="button"
          tabIndex={digit === cursor ? 0 : -1}
          data-at={digit}
          aria-label={marked(
            t(digit % 2 === 0 ? 'proof.digit.first' : 'proof.digit.second', { at: String(at), digit: hex[digit]! }),
            changed.has(at),
          )}
        >
          {hex[digit]}
        </button>
      ))}
    </span>
  );
  return (
    <div class="hex" role="group" aria-label={name} ref={box} onClick={onClick} onKeyDown={onKeyDown}>
      {ranges.map(([from, to], i) => (
        <>
          {i > 0 && <span class="gap"> … {t('block.bytes', { n: from - ranges[i - 1]![1] })} … </span>}
          {cutAt(segments, from, to).map(({ tint, from: start, to: end }, n) => (
            <span key={n} class={tint === undefined ? '' : `part field-${tint}`}>
              {Array.from({ length: end - start }, (_, index) => byte(start + index))}
            </span>
          ))}
        </>
      ))}
    </div>
  );
}

export function SegmentNames({ segments }: { readonly segments: readonly Segment[] }): JSX.Element {
  return (
    <ul class="segments">
      {segments.map(({ name }, tint) => (
        <li key={name} class={`part field-${tint}`}>
          {name}
        </li>
      ))}
    </ul>
  );
}

interface Stretch {
  readonly tint: number | undefined;
  readonly from: number;
  readonly to: number;
}

/** Splits the byte range [from, to) at segment boundaries. */
function cutAt(segments: readonly Segment[], from: number, to: number): Stretch[] {
  if (segments.length === 0) return [{ tint: undefined, from, to }];
  return segments.flatMap((segment, tint) => {
    const start = Math.max(from, segment.from);
    const end = Math.min(to, segment.to);
    return start < end ? [{ tint, from: start, to: end }] : [];
  });
}
