import { dd, div, dl, dt, h1, h2, header, p, section, span } from './elements.js';

/**
 * @param {string} title
 * @param {Children} summary
 * @param {Children[]} actions
 */
export function pageHeader(title, summary, ...actions) {
  return header('page-header', div('', h1('', title), p('muted', summary)), div('row wrap', ...actions));
}

/**
 * @param {{ title: Children, aside?: Children }} heading
 * @param {Children[]} content
 */
export function card({ title, aside }, ...content) {
  return section('card', header('card-header', h2('', title), div('row muted', aside)), ...content);
}

/**
 * One figure in a `dl('stats')`.
 * @param {string} title
 * @param {Children} value
 * @param {Children} [note]
 */
export function stat(title, value, note) {
  return div('', dt('', title), dd('stat-value', value), note && dd('muted small', note));
}

/** @param {[string, Children][]} values titles and values; empty values are left out */
export function facts(values) {
  return dl(
    'facts',
    values.map(([title, value]) => value && div('', dt('', title), dd('', value))),
  );
}

/**
 * @param {Tone} tone
 * @param {Children[]} content
 */
export function badge(tone, ...content) {
  return span(`badge ${tone}`, ...content);
}

/**
 * @param {Tone} tone
 * @param {string} text
 */
export function statusDot(tone, text) {
  return span('status', span(`dot ${tone}`), text);
}

/**
 * A stacked bar in the colours of `legend`. It is decoration, so the figures must be next to it.
 * @param {number[]} parts
 * @param {number} total
 */
export function bar(parts, total) {
  return span(
    'bar',
    parts.map((part, index) => span({ class: `series-${index}`, style: { width: `${(100 * part) / (total || 1)}%` } })),
  );
}

/** @param {Children[]} titles */
export function legend(titles) {
  return span(
    'legend',
    titles.map((title, index) => span('status', span(`dot series-${index}`), title)),
  );
}
