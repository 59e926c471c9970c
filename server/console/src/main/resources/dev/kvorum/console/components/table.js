import { div, span, table, tbody, td, th, thead, tr } from './elements.js';

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => Children} cell
 * @property {'wide' | 'number' | 'actions'} [kind] a wide column takes the remaining room, and cuts off its text
 */

/**
 * @template Row
 * @param {Row[]} rows
 * @param {Column<Row>[]} columns
 * @param {(row: Row) => import('preact').JSX.IntrinsicElements['tr']} [rowAttributes]
 */
export function dataTable(rows, columns, rowAttributes) {
  const headings = columns.map(({ title, kind }) =>
    th({ class: kind, scope: 'col' }, kind === 'actions' ? span('visually-hidden', title) : title),
  );
  const cells = (/** @type {Row} */ row) => columns.map(({ cell, kind }) => td({ class: kind }, cell(row)));
  return div(
    'table',
    table(
      '',
      thead('', tr('', headings)),
      tbody(
        '',
        rows.map((row) => tr(rowAttributes?.(row) ?? '', cells(row))),
      ),
    ),
  );
}
