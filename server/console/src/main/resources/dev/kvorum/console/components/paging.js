import { useState } from 'preact/hooks';
import { formatCount } from '../data/format.js';
import { rich, t } from '../language/language.js';
import { textButton } from './controls.js';
import { div, input, label, span } from './elements.js';

/** The position in a list whose pages each name the start of the next page. */
export function useCursor() {
  const [starts, setStarts] = useState(/** @type {string[]} */ ([]));
  return {
    start: starts.at(-1),
    page: starts.length,
    back: () => setStarts(starts.slice(0, -1)),
    /** @param {string} next */
    advance: (next) => setStarts([...starts, next]),
  };
}

/**
 * @param {ReturnType<typeof useCursor>} cursor
 * @param {string | undefined} next
 */
export function cursorPager(cursor, next) {
  if (!next && cursor.page === 0) {
    return null;
  }
  return div(
    'pager',
    span('muted grow', t('Page {0}', cursor.page + 1)),
    textButton(t('Previous'), cursor.back, { disabled: cursor.page === 0 }),
    textButton(t('Next'), () => cursor.advance(next ?? ''), { disabled: !next }),
  );
}

/**
 * The position in a known number of pages, and the controls that change it.
 * @param {number} count
 */
export function usePages(count) {
  const [wanted, setPage] = useState(0);
  const page = Math.max(0, Math.min(wanted, count - 1));
  const number = input({
    type: 'number',
    min: 1,
    max: count,
    value: page + 1,
    onInput: (event) => setPage((parseInt(event.currentTarget.value, 10) || page + 1) - 1),
  });
  const pager =
    count > 1 &&
    div(
      'pager',
      label('row muted grow', rich('Page {0} of {1}', number, formatCount(count))),
      textButton(t('Previous'), () => setPage(page - 1), { disabled: page === 0 }),
      textButton(t('Next'), () => setPage(page + 1), { disabled: page === count - 1 }),
    );
  return { page, pager };
}
