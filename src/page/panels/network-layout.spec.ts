import { describe, expect, it } from 'vitest';
import { curveOf, distance, evenSeats, keptSeats, layoutOf, pointOn, shareBeforeEnd } from './network-layout.js';

const DESKTOP = { width: 500, height: 250 };
const PHONE = { width: 328, height: 340 };

const idsOf = (n: number): string[] => Array.from({ length: n }, (_, i) => `node-${i + 1}`);
const pairsOf = <T>(all: readonly T[]): [T, T][] => all.flatMap((a, i) => all.slice(i + 1).map((b): [T, T] => [a, b]));

describe.each([
  [12, DESKTOP],
  [20, DESKTOP],
  [12, PHONE],
  [20, PHONE],
])('%i nodes in %o', (n, size) => {
  const layout = layoutOf(evenSeats(idsOf(n), undefined), size);
  const places = [...layout.places.values()];

  it('are large enough for a finger, apart, and inside the picture', () => {
    expect(2 * layout.radius).toBeGreaterThanOrEqual(24);
    for (const [a, b] of pairsOf(places)) expect(distance(a, b)).toBeGreaterThan(3 * layout.radius);
    for (const { x, y } of places)
      expect(Math.min(x, y, size.width - x, size.height - y)).toBeGreaterThan(2 * layout.radius);
  });

  it('have no link that passes behind a third node', () => {
    for (const [a, b] of pairsOf(places)) {
      const curve = curveOf(layout, a, b);
      const points = Array.from({ length: 100 }, (_, i) => pointOn(curve, i / 100));
      const others = places.filter((place) => place !== a && place !== b);
      const nearest = Math.min(...others.flatMap((other) => points.map((point) => distance(point, other))));
      expect(nearest).toBeGreaterThan(layout.radius);
    }
  });
});

it("puts a star's centre in the middle, and spreads the others evenly", () => {
  const seats = evenSeats(idsOf(5), 'node-2');
  expect([...seats.values()]).toEqual([0, 'middle', 0.25, 0.5, 0.75]);
  expect(layoutOf(seats, DESKTOP).places.get('node-2')).toMatchObject({ x: 250, y: 125 });
});

it('can seat newcomers without moving anybody', () => {
  const seats = keptSeats(evenSeats(idsOf(4), undefined), ['node-1', 'node-3', 'node-4', 'node-5', 'node-6']);
  expect(Object.fromEntries(seats)).toEqual({
    'node-1': 0,
    'node-3': 0.5,
    'node-4': 0.75,
    'node-5': 0.25,
    'node-6': 0.875,
  });
});

it('finds the point at a distance from the end of a link, in its second half', () => {
  const curve = { from: { x: 0, y: 0 }, bend: { x: 50, y: 0 }, to: { x: 100, y: 0 } };
  expect(shareBeforeEnd(curve, 20)).toBeCloseTo(0.8, 1);
  expect(shareBeforeEnd(curve, 90)).toBeCloseTo(0.5, 1);
});
