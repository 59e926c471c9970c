import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { div, h3, section, span, strong } from '../components/elements.js';
import { legend } from '../components/layout.js';
import { useSize } from '../components/size.js';
import { amount, formatTime } from '../data/format.js';
import { t } from '../language/language.js';
import { useStore } from '../state/store.js';
import { theme } from '../state/theme.js';

/** @typedef {{ title: string, value: (sample: Api.Sample) => number | null }} Series */

/**
 * @typedef {object} ChartSpec
 * @property {string} title
 * @property {Series[]} series
 * @property {(value: number) => string} format
 * @property {number} emptyMax the top of the axis while there are no values
 * @property {number[]} [steps] the possible distances between the ticks of that axis
 */

/**
 * @param {ChartSpec} spec
 * @param {(index: number | null) => void} onHover
 * @returns {Omit<uPlot.Options, 'width' | 'height'>}
 */
function plotOptions({ series, format, emptyMax, steps }, onHover) {
  const style = getComputedStyle(document.body);
  const axis = { stroke: style.getPropertyValue('--muted'), font: `11px ${style.fontFamily}`, ticks: { show: false } };
  const lines = series.map((_, index) => {
    const colour = style.getPropertyValue(`--series-${index}`);
    // A value between two gaps has no line, so it gets a point.
    const isolated = (/** @type {uPlot} */ plot) =>
      Array.from(plot.data[index + 1] ?? []).flatMap((value, at, all) =>
        value && !all[at - 1] && !all[at + 1] ? at : [],
      );
    return {
      stroke: colour,
      fill: `${colour}14`,
      width: 1.5,
      points: { show: false, size: 4, fill: colour, filter: isolated },
    };
  });
  return {
    ms: 1,
    legend: { show: false },
    padding: [8, 16, 0, 0],
    cursor: { y: false, drag: { x: false }, sync: { key: 'timeline' } },
    scales: { y: { range: (_plot, _min, max) => [0, max * 1.2 || emptyMax] } },
    series: [{}, ...lines],
    axes: [
      {
        ...axis,
        size: 24,
        space: 70,
        grid: { show: false },
        values: (_plot, times, _axis, _space, step) =>
          times.map((time) => formatTime(time).slice(0, step < 60_000 ? 8 : 5)),
      },
      {
        ...axis,
        size: 54,
        space: 24,
        incrs: steps,
        grid: { stroke: style.getPropertyValue('--border'), width: 1 },
        values: (_plot, values) => values.map((value) => (value ? format(value) : '0')),
      },
    ],
    hooks: { setCursor: [(plot) => onHover(plot.cursor.idx ?? null)] },
  };
}

/**
 * The legend has the latest values, or those under the pointer.
 * @param {{ spec: ChartSpec, samples: Api.Sample[] }} props
 */
export function Chart({ spec, samples }) {
  const { ref, width, height } = useSize();
  const [plot, setPlot] = useState(/** @type {uPlot | null} */ (null));
  const [hovered, setHovered] = useState(/** @type {number | null} */ (null));
  const colours = useStore(theme);
  useEffect(() => {
    if (!ref.current || width === 0) {
      return undefined;
    }
    const created = new uPlot({ ...plotOptions(spec, setHovered), width, height }, undefined, ref.current);
    setPlot(created);
    return () => created.destroy();
  }, [colours, width, height]);
  useLayoutEffect(() => {
    plot?.setData([
      samples.map((sample) => amount(sample.time_millis)),
      ...spec.series.map(({ value }) => samples.map(value)),
    ]);
  }, [plot, samples]);

  const shown = samples.at(hovered ?? -1) ?? {};
  const figures = spec.series.map(({ title, value }) => {
    const figure = value(shown);
    return [title, strong('', figure === null ? '–' : spec.format(figure))];
  });
  return section(
    'card chart',
    div('row', h3('grow', spec.title), hovered !== null && span('muted small', formatTime(shown.time_millis))),
    legend(figures),
    div({ ref, class: 'plot', role: 'img', 'aria-label': t('{0} over time', spec.title) }),
  );
}
