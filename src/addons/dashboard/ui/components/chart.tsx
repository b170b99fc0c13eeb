/** A time series chart and a sparkline. Unknown values are drawn as gaps, and their bounds as dashed lines. */
import 'uplot/dist/uPlot.min.css';
import { useEffect, useRef } from 'preact/hooks';
import Plot from 'uplot';
import { DAY_MS } from '../../../../base/time-zone.ts';
import { formatBounds, formatCount, unitsOf } from '../format.ts';
import { locale } from '../language.ts';
import { text } from '../pages/strings.ts';
import { chosenZoneName, zone, zoneName } from '../time-zone.ts';
import { planAxis } from './axis.ts';
import { Card } from './layout.tsx';
import { Term } from './term.tsx';

const COLORS = ['--accent', '--series-2', '--series-3'];
/** uPlot's own steps go from 1 to 5 minutes, which can leave a narrow chart without a label. */
const TIME_STEPS_MS = [
  ...[1_000, 60_000].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((hours) => hours * 3_600_000),
  ...[1, 2, 4, 7, 15, 30, 60].map((days) => days * 86_400_000),
];

interface Series {
  readonly label: string;
  readonly points: readonly [number, number | null][];
  /** The lower bounds at times when `points` has no value. */
  readonly atLeast: readonly [number, number][];
  /** The upper bounds at such times. */
  readonly atMost?: readonly [number, number][];
}

interface ChartProps {
  readonly title: string;
  /** Says what the figures are derived from. */
  readonly explanation?: string;
  readonly series: readonly Series[];
  readonly format: (value: number | null | undefined) => string;
  /** The smallest top of the axis, which keeps noise from filling the chart. */
  readonly minTop?: number;
}

/** A value between two unknown ones has no line, so it is drawn as a dot. */
function isolatedPoints({ data }: Plot, seriesIndex: number): number[] {
  // Joining the series leaves undefined at the times of the other series, and lines continue across those.
  const own = Array.from(data[seriesIndex] ?? [], (value, index) => ({ value, index })).filter(
    ({ value }) => value !== undefined,
  );
  const isKnown = (at: number) => own[at]?.value != null;
  return own.flatMap(({ index }, at) => (isKnown(at) && !isKnown(at - 1) && !isKnown(at + 1) ? [index] : []));
}

function plotOptions(element: HTMLElement, { series, format, minTop = 10 }: ChartProps): Plot.Options {
  const style = getComputedStyle(element);
  const color = (token: string) => () => style.getPropertyValue(token);
  const axis = { stroke: color('--dim'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const time = (ms: number, withSeconds: boolean) =>
    new Date(ms).toLocaleTimeString(locale, {
      timeZone: chosenZoneName,
      hourCycle: 'h23',
      timeStyle: withSeconds ? 'medium' : 'short',
    });
  const day = (ms: number) =>
    new Date(ms).toLocaleDateString(locale, { timeZone: chosenZoneName, month: 'short', day: 'numeric' });
  const label = (ms: number, stepMs: number) => {
    const isMidnight = (ms + zone(ms)) % DAY_MS === 0;
    return isMidnight ? day(ms) : time(ms, stepMs < 60_000);
  };
  const units = unitsOf(format);
  const sizes = units.map(({ size }) => size);
  let valueAxis = planAxis(minTop, sizes);
  const range = (max: number | null): Plot.Range.MinMax => {
    valueAxis = planAxis(Math.max(minTop, (max ?? 0) * 1.05), sizes);
    return [0, valueAxis.ticks.at(-1) as number];
  };
  const tickLabel = (value: number) => {
    const { size, name } = units[valueAxis.unit] as (typeof units)[number];
    return `${formatCount(value / size)} ${name}`.trim();
  };
  return {
    width: element.clientWidth,
    height: element.clientHeight,
    ms: 1,
    ...(chosenZoneName && { tzDate: (ms: number) => Plot.tzDate(new Date(ms), zoneName) }),
    padding: [10, 26, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: { y: { range: (_, __, max) => range(max) } },
    axes: [
      {
        ...axis,
        size: 28,
        space: 70,
        incrs: TIME_STEPS_MS,
        grid: { show: false },
        values: (_, ticks, __, ___, step) => ticks.map((ms) => label(ms, step)),
      },
      {
        ...axis,
        size: 76,
        splits: () => valueAxis.ticks,
        grid: { stroke: color('--line'), width: 1 },
        values: (_, ticks) => ticks.map(tickLabel),
      },
    ],
    series: [
      {},
      ...series.flatMap((_, index) => {
        const stroke = color(COLORS[index] as string);
        const line = { stroke, width: 1.6, points: { show: false, filter: isolatedPoints, size: 4, fill: stroke } };
        return [
          { ...line, fill: () => `${stroke()}16` },
          { ...line, dash: [5, 4] },
          { ...line, dash: [5, 4] },
        ];
      }),
    ],
  };
}

function Canvas(props: ChartProps) {
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot>(null);
  const { series } = props;
  useEffect(() => {
    const target = element.current as HTMLElement;
    const created = new Plot(plotOptions(target, props), [[]], target);
    const resizes = new ResizeObserver(() =>
      created.setSize({ width: target.clientWidth, height: target.clientHeight }),
    );
    const redraw = () => created.redraw();
    plot.current = created;
    resizes.observe(target);
    addEventListener('themechange', redraw);
    return () => {
      removeEventListener('themechange', redraw);
      resizes.disconnect();
      created.destroy();
    };
  }, [series.length]);
  useEffect(() => {
    const tables = series.map(({ points, atLeast, atMost }): Plot.AlignedData => {
      const times = points.map(([ms]) => ms);
      const lines = [new Map(atLeast), new Map(atMost)].map((bounds) => times.map((ms) => bounds.get(ms) ?? null));
      return [times, points.map(([, value]) => value), ...lines];
    });
    plot.current?.setData(Plot.join(tables));
  }, [series]);
  return <div ref={element} class="chart" role="img" aria-label={props.title} />;
}

export function Chart(props: ChartProps) {
  const latest = ({ points, atLeast, atMost = [] }: Series) => {
    const [ms, value] = points.at(-1) ?? [];
    const [least, most] = [atLeast, atMost].map((bounds) => bounds.find(([atMs]) => atMs === ms)?.[1]);
    return value == null ? formatBounds(props.format, least, most) : props.format(value);
  };
  const legend = props.series.map((series, index) => (
    <span key={series.label} class="legend">
      <i style={{ background: `var(${COLORS[index]})` }} /> <span title={series.label}>{series.label}</span>{' '}
      <b>{latest(series)}</b>
    </span>
  ));
  const hasLine = props.series.some(({ points }) => points.length > 1);
  const { title, explanation } = props;
  return (
    <Card title={explanation ? <Term term={[title, explanation]} /> : title} actions={legend}>
      {hasLine ? <Canvas {...props} /> : <div class="chart empty">{text.collecting}</div>}
    </Card>
  );
}

export function Sparkline({ values }: { values: readonly (number | null)[] }) {
  const top = Math.max(1, ...values.map((value) => value ?? 0));
  const steps = values.map((value, index) => {
    const point = `${1 + (index * 82) / Math.max(1, values.length - 1)} ${18 - ((value ?? 0) / top) * 16}`;
    return value === null ? '' : `${values[index - 1] == null ? 'M' : 'L'}${point}`;
  });
  return (
    <svg class="sparkline" width="84" height="20" aria-hidden="true">
      <path d={steps.join('')} />
    </svg>
  );
}
