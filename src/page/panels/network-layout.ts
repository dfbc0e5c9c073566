// Where every picture of the network draws nodes and links. The nodes are on an ellipse in the given order, which in
// the lab is also the order of a line or a ring, and a star's centre is in the middle. Places never depend on the
// links, so a cut, a kill or a new link moves nothing.

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** A share of the way round the ellipse, clockwise from the top, or its middle. */
export type Seat = number | 'middle';
export type Seats = ReadonlyMap<string, Seat>;

export interface Place extends Point {
  /** The direction, as a unit vector, in which there is room for a caption. */
  readonly outwards: Point;
}

export interface Layout {
  readonly places: ReadonlyMap<string, Place>;
  readonly middle: Point;
  /** The radius of a node. */
  readonly radius: number;
  /** Whether there is room for words beside the nodes, and not only for a number. */
  readonly isWide: boolean;
}

/** A quadratic Bézier curve. */
export interface Curve {
  readonly from: Point;
  readonly bend: Point;
  readonly to: Point;
}

const MAX_RADIUS = 16;
const MIN_WIDE_WIDTH = 440;
/** The room between the ellipse and the edge, for half a node and its caption. */
const MARGIN = { number: 36, words: 66, lines: 47 };
/** The ellipse is measured as a polygon with this many corners. */
const CORNERS = 720;
/** How far a link may bend, as shares of the way to the middle. */
const PULLS = [0, 0.2, 0.4, 0.6, 0.8, 1];
const CLEARANCE = 6;
const SAMPLES = Array.from({ length: 41 }, (_, i) => i / 40);

export function evenSeats(nodeIds: readonly string[], centre: string | undefined): Seats {
  const around = nodeIds.filter((id) => id !== centre);
  return new Map(nodeIds.map((id) => [id, id === centre ? 'middle' : around.indexOf(id) / around.length]));
}

/** Leaves every node on its seat, and puts each newcomer into the widest gap. */
export function keptSeats(before: Seats, nodeIds: readonly string[]): Seats {
  const seats = new Map([...before].filter(([id]) => nodeIds.includes(id)));
  for (const id of nodeIds.filter((one) => !seats.has(one))) {
    const taken = [...seats.values()].filter((seat) => seat !== 'middle').toSorted((a, b) => a - b);
    const gaps = taken.map((start, i) => ({ start, length: (taken[i + 1] ?? taken[0]! + 1) - start }));
    const widest = gaps.toSorted((a, b) => a.length - b.length).at(-1);
    seats.set(id, widest === undefined ? 0 : (widest.start + widest.length / 2) % 1);
  }
  return seats;
}

export function layoutOf(seats: Seats, { width, height }: Size): Layout {
  const isWide = width >= MIN_WIDE_WIDTH;
  const middle = { x: width / 2, y: height / 2 };
  const halfWidth = Math.max(1, middle.x - (isWide ? MARGIN.words : MARGIN.number));
  const halfHeight = Math.max(1, middle.y - (isWide ? MARGIN.lines : MARGIN.number));
  const { places, outline } = onEllipse(seats, middle, halfWidth, halfHeight);
  return { places, middle, isWide, radius: Math.min(MAX_RADIUS, (0.3 * outline) / seats.size) };
}

/** Returns the place of each seat, and the length of the ellipse's outline. */
export function onEllipse(
  seats: Seats,
  middle: Point,
  halfWidth: number,
  halfHeight: number,
): { readonly places: Layout['places']; readonly outline: number } {
  const corners = Array.from({ length: CORNERS + 1 }, (_, i): Place => {
    const [sin, cos] = [Math.sin((2 * Math.PI * i) / CORNERS), Math.cos((2 * Math.PI * i) / CORNERS)];
    const normal = Math.hypot(halfHeight * sin, halfWidth * cos);
    const outwards = { x: (halfHeight * sin) / normal, y: (-halfWidth * cos) / normal };
    return { x: middle.x + halfWidth * sin, y: middle.y - halfHeight * cos, outwards };
  });
  // Equal angles would crowd the nodes at the ellipse's narrow ends, so seats are measured along its outline.
  let outline = 0;
  const ways = corners.map((corner, i) => (outline += distance(corner, corners[i - 1] ?? corner)));
  const placeOf = (seat: Seat): Place =>
    seat === 'middle'
      ? { ...middle, outwards: { x: 0, y: 1 } }
      : corners[ways.findIndex((way, i) => (way + (ways[i + 1] ?? way)) / 2 >= seat * outline)]!;
  return { places: new Map([...seats].map(([id, seat]) => [id, placeOf(seat)])), outline };
}

/** Returns the straightest curve between two nodes that passes behind no other node, which would look like two links. */
export function curveOf({ places, middle, radius }: Omit<Layout, 'isWide'>, from: Point, to: Point): Curve {
  const others = [...places.values()].filter((place) => place !== from && place !== to);
  const curveAt = (pull: number): Curve => ({ from, to, bend: between(between(from, to, 0.5), middle, pull) });
  const isClear = (curve: Curve): boolean =>
    SAMPLES.every((share) => {
      const point = pointOn(curve, share);
      return others.every((other) => distance(other, point) > radius + CLEARANCE);
    });
  return curveAt(PULLS.find((pull) => isClear(curveAt(pull))) ?? 0.5);
}

export const pathAlong = ({ from, bend, to }: Curve): string =>
  `M${from.x} ${from.y}Q${bend.x} ${bend.y} ${to.x} ${to.y}`;

export function pointOn({ from, bend, to }: Curve, share: number): Point {
  return between(between(from, bend, share), between(bend, to, share), share);
}

/** Returns the share of a curve at which it is about `gap` away from its end, but at least a half. */
export function shareBeforeEnd(curve: Curve, gap: number): number {
  let share = 1;
  while (share > 0.5 && distance(pointOn(curve, share), curve.to) < gap) share -= 0.005;
  return share;
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

function between(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}
