// Draws each measurement as a dot with its interval, and each formula as a line through its values for the rows.
import { EXPERIMENTS, type Experiment, type Row } from '../experiments.js';
import { fixedValues, modelLine, settingOf, variedNames, wordOf, type Plan } from './plan.js';

const [WIDTH, HEIGHT] = [760, 460];
const PLOT = { left: 70, right: 730, top: 100, bottom: 380 };
/** Keeps the outermost dots off the axes. */
const INSET = 20;
const MAX_TICKS = 6;
/** Okabe and Ito's colours, which most colour-blind readers can tell apart. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9'];
const DASHES = ['none', '6 4'];

/**
 * The parameter with the most values is the x axis. Each combination of the others has its own colour.
 * @param rows those of the plan that have finished.
 */
export function chartOf(plan: Plan, rows: readonly Row[]): string {
  const experiment: Experiment = EXPERIMENTS[plan.name];
  const notes = [fixedValues(plan), modelLine(plan)];
  const valuesOf = (name: string): number[] => [...new Set(rows.map(({ values }) => values[name]!))];
  const byCount = variedNames(plan).toSorted((a, b) => valuesOf(b).length - valuesOf(a).length);
  const [axis = Object.keys(experiment.parameters)[0]!, ...others] = byCount;
  const xs = valuesOf(axis);
  const x = scaleOf(Math.min(...xs), Math.max(...xs));
  const factor = experiment.unit === '%' ? 100 : 1;
  const ticks = ticksUpTo(
    factor * Math.max(...rows.flatMap((row) => [row.measured.high, ...Object.values(row.formulas)])),
  );
  const y = (value: number): number =>
    round(PLOT.bottom - ((PLOT.bottom - PLOT.top) * factor * value) / Math.max(...ticks));
  const formulas = Object.keys(rows[0]!.formulas);
  const points = rows.map((row) => ({ ...row, left: x(row.values[axis]!) })).toSorted((a, b) => a.left - b.left);
  const series = [
    ...Map.groupBy(points, ({ values }) => others.map((name) => settingOf(plan, name, values[name])).join(', ')),
  ].map(([label, own], i) => ({ label, own, colour: COLOURS[i % COLOURS.length] }));

  const drawn = series.flatMap(({ own, colour }) => [
    ...formulas.map((name, i) => {
      const corners = own.map(({ left, formulas: of }) => `${left},${y(of[name]!)}`);
      // The cap makes a single row's formula visible.
      return `<path d="M${corners.join('L')}h0" stroke="${colour}" stroke-dasharray="${DASHES[i]}" stroke-width="2" stroke-linecap="square" fill="none"/>`;
    }),
    ...own.map(
      ({ left, measured: { value, low, high } }) =>
        `<path d="M${left} ${y(low)}V${y(high)}" stroke="${colour}"/><circle cx="${left}" cy="${y(value)}" r="4" fill="${colour}"/>`,
    ),
  ]);
  const legend = [
    `● ${experiment.measures}, with its 95 % interval`,
    ...formulas.map((name, i) => `${i === 0 ? '───' : '- - -'} ${name}`),
  ];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="13">`,
    `<title>${experiment.title}</title><rect width="100%" height="100%" fill="#fff"/>`,
    text(PLOT.left, 28, experiment.title, 'font-size="17"'),
    text(PLOT.left, 56, legend.map((entry, i) => `<tspan dx="${i === 0 ? 0 : 16}">${entry}</tspan>`).join('')),
    text(
      PLOT.left,
      78,
      series
        .map(({ label, colour }, i) => `<tspan dx="${i === 0 ? 0 : 16}" fill="${colour}">${label}</tspan>`)
        .join(''),
    ),
    ...ticks.flatMap((tick) => [
      `<path d="M${PLOT.left} ${y(tick / factor)}H${PLOT.right}" stroke="#ddd"/>`,
      text(PLOT.left - 6, y(tick / factor) + 4, `${tick} ${experiment.unit}`, 'text-anchor="end"'),
    ]),
    ...xs.map((value) => text(x(value), PLOT.bottom + 18, wordOf(plan.name, axis, value), 'text-anchor="middle"')),
    text((PLOT.left + PLOT.right) / 2, PLOT.bottom + 38, experiment.parameters[axis]!.doc, 'text-anchor="middle"'),
    ...drawn,
    ...notes.map((note, i) => text(PLOT.left, PLOT.bottom + 58 + 14 * i, note, 'font-size="11" fill="#555"')),
    '</svg>\n',
  ].join('\n');
}

/** The scale is logarithmic if the values span more than a factor of 20. */
function scaleOf(first: number, last: number): (value: number) => number {
  if (first === last) return () => (PLOT.left + PLOT.right) / 2;
  const along = first > 0 && last / first > 20 ? Math.log : (value: number): number => value;
  const width = PLOT.right - PLOT.left - 2 * INSET;
  return (value) => round(PLOT.left + INSET + (width * (along(value) - along(first))) / (along(last) - along(first)));
}

function ticksUpTo(highest: number): number[] {
  const power = 10 ** Math.floor(Math.log10(highest / MAX_TICKS));
  const step = power * [1, 2, 5, 10].find((multiple) => MAX_TICKS * multiple * power >= highest)!;
  return Array.from({ length: Math.ceil(highest / step) + 1 }, (_, i) => Number((i * step).toPrecision(3)));
}

/** @param content is markup. It consists of our own words and of numbers, so it needs no escaping. */
function text(left: number, top: number, content: string, attributes = ''): string {
  return `<text x="${left}" y="${top}" ${attributes}>${content}</text>`;
}

function round(pixels: number): number {
  return Math.round(10 * pixels) / 10;
}
