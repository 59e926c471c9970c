import { hierarchy, treemap } from 'd3-hierarchy';
import { a, bdi, div, span } from '../components/elements.js';
import { useSize } from '../components/size.js';
import { fromBase64, shortKey } from '../data/bytes.js';
import { amount, formatBytes, formatKeyCount, formatPercent } from '../data/format.js';
import { t } from '../language/language.js';
import { childUrl, weightOf } from './usage.js';

/** @import { Level, Measure } from './usage.js' */

/** @typedef {{ name: string, weight: number, history: number, url?: string, children?: Tile[] }} Tile */

const TITLE_PIXELS = 28;

/** Smaller children are merged into one tile. */
const MIN_SHARE = 0.002;

/**
 * @param {Level} level
 * @param {Measure} measure
 * @param {number} minWeight
 * @param {string} [restUrl]
 * @returns {Tile[]}
 */
function tilesOf(level, measure, minWeight, restUrl) {
  const tiles = level.children
    .filter((child) => weightOf(child.sums, measure) >= minWeight)
    .map((child) => {
      const nested = child.level ? tilesOf(child.level, measure, minWeight, childUrl(child)) : [];
      return {
        name: shortKey(fromBase64(child.key).slice(level.prefix.length) || level.prefix),
        weight: weightOf(child.sums, measure),
        history: amount(child.sums?.history_bytes),
        url: childUrl(child),
        children: nested,
      };
    });
  const rest = {
    name: tiles.length > 0 ? t('Others') : formatKeyCount(level.total.keys),
    weight: tiles.reduce((left, tile) => left - tile.weight, weightOf(level.total, measure)),
    history: tiles.reduce((left, tile) => left - tile.history, amount(level.total.history_bytes)),
    url: restUrl,
  };
  return rest.weight > 0 ? [...tiles, rest] : tiles;
}

/**
 * @param {import('d3-hierarchy').HierarchyRectangularNode<Tile>} node
 * @param {Measure} measure
 */
function drawTile({ data, children, x0, x1, y0, y1 }, measure) {
  const size = measure === 'KEYS' ? formatKeyCount(data.weight) : formatBytes(data.weight);
  const historyShare = measure === 'KEYS' ? 0 : data.history / data.weight;
  const hasLabel = x1 - x0 > 48 && y1 - y0 > 26;
  return a(
    {
      class: children ? 'tile group' : 'tile',
      href: data.url,
      tabIndex: -1,
      title: `${data.name}: ${size}${historyShare ? `, ${t('{0} history', formatPercent(historyShare))}` : ''}`,
      style: {
        left: `${x0}px`,
        top: `${y0}px`,
        width: `${x1 - x0}px`,
        height: `${y1 - y0}px`,
        '--history': `${100 * historyShare}%`,
      },
    },
    hasLabel &&
      span(
        'tile-label',
        bdi('clip', data.name),
        y1 - y0 > 46 && x1 - x0 > (children ? 140 : 68) && span('small clip', size),
      ),
  );
}

/**
 * The tiles are no tab stops, because the table below the map has the same links.
 * @param {{ level: Level, measure: Measure }} props
 */
export function TreeMap({ level, measure }) {
  const { ref, width, height } = useSize();
  /** @type {Tile} */
  const all = {
    name: '',
    weight: 0,
    history: 0,
    children: tilesOf(level, measure, MIN_SHARE * weightOf(level.total, measure)),
  };
  /** @type {import('d3-hierarchy').TreemapLayout<Tile>} */
  const layout = treemap();
  layout
    .size([width, height])
    .round(true)
    .paddingInner((node) => (node.depth ? 2 : 6))
    .paddingOuter((node) => (node.depth ? 4 : 0))
    .paddingTop((node) => (node.depth ? TITLE_PIXELS : 0));
  const nodes = layout(hierarchy(all).sum((tile) => (tile.children?.length ? 0 : tile.weight)))
    .descendants()
    .slice(1);
  return div(
    { ref, class: 'tree-map', role: 'group', 'aria-label': t('Tree map') },
    width > 0 && nodes.map((node) => drawTile(node, measure)),
  );
}
