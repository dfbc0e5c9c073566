import { useMemo } from 'preact/hooks';
import type { JSX } from 'preact';
import { encode } from 'uqr';
import { t } from '../../../page/model/format.js';

/** The page draws the code itself, because a browser sends no token when it loads an image from the node. */
export function QrCode({ link, pixels }: { readonly link: string; readonly pixels?: number }): JSX.Element {
  const { size, data } = useMemo(() => encode(link, { border: 4 }), [link]);
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')));
  return (
    <svg
      class="qr"
      role="img"
      aria-label={t('class.qr')}
      viewBox={`0 0 ${size} ${size}`}
      width={pixels}
      height={pixels}
    >
      <rect width={size} height={size} fill="white" />
      <path d={squares.join('')} fill="black" />
    </svg>
  );
}
