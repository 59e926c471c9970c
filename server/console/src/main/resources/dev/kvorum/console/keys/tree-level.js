import { h } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { fragment, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { keyText } from '../components/names.js';
import { useCursor } from '../components/paging.js';
import { fromBase64 } from '../data/bytes.js';
import { formatCompact } from '../data/format.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { navigate } from '../state/route.js';
import { selectionUrl } from './address.js';
import { TreeRow } from './tree-row.js';

/** @import { TreeState } from './tree-row.js' */

const PAGE_SIZE = 100;

/** Each open level polls, so a key with thousands of slashes must not open all of its levels. */
const MAX_REVEALED_DEPTH = 12;

/**
 * The child of `prefix` that leads to `path`, or no bytes if there is none.
 * @param {Bytes} prefix
 * @param {Bytes} path
 */
function childTowards(prefix, path) {
  return path.startsWith(prefix) && path !== prefix
    ? path.slice(0, path.indexOf('/', prefix.length) + 1 || undefined)
    : '';
}

/**
 * One page of the children of a prefix. The next page replaces it, so the DOM stays small.
 * @param {{ prefix: Bytes, depth: number, tree: TreeState }} props
 * @returns {Children}
 */
export function TreeLevel({ prefix, depth, tree }) {
  const cursor = useCursor();
  const [hasPaged, setHasPaged] = useState(false);
  const { start } = cursor;
  const { data, error } = useQuery(
    () => call('inspect/usage', { prefix: btoa(prefix), start, limit: PAGE_SIZE }),
    [start],
    4000,
  );

  // Turns to the page of a new selection, once.
  const wanted = childTowards(prefix, tree.selection.path);
  const revealed = useRef('');
  useEffect(() => {
    if (data && revealed.current !== wanted) {
      revealed.current = wanted;
      if (wanted && (wanted < fromBase64(start) || (data.next && wanted >= fromBase64(data.next)))) {
        cursor.advance(btoa(wanted));
      }
    }
  }, [wanted, data]);

  /**
   * @param {'up' | 'down'} direction
   * @param {string} text
   * @param {() => void} turn
   */
  function pageRow(direction, text, turn) {
    const onClick = () => {
      setHasPaged(true);
      turn();
    };
    return h(TreeRow, { tree, depth, onClick }, span('twisty'), span('status link', icon(direction), text));
  }

  if (!data || (!data.children && !start && !data.next)) {
    const text = error?.message ?? (data ? t('No keys') : t('Loading…'));
    return h(TreeRow, { tree, depth }, span('twisty'), span({ class: 'muted', 'aria-busy': !data && !error }, text));
  }
  const { children = [], next } = data;
  return fragment(
    start && pageRow('up', cursor.page === 1 ? t('First page') : t('Back'), cursor.back),
    children.map((child, index) =>
      h(TreeNode, {
        key: `${child.key}:${String(child.is_prefix)}`,
        child,
        prefix,
        depth,
        tree,
        takesFocus: hasPaged && index === 0,
      }),
    ),
    next && pageRow('down', t('Next page'), () => cursor.advance(next)),
  );
}

/** @param {{ child: Api.Child, prefix: Bytes, depth: number, tree: TreeState, takesFocus: boolean }} props */
function TreeNode({ child, prefix, depth, tree, takesFocus }) {
  const path = fromBase64(child.key);
  const isPrefix = child.is_prefix ?? false;
  const { selection } = tree;
  const isSelected = selection.path === path && selection.isPrefix === isPrefix;
  const isRevealed = selection.path.startsWith(path) && depth <= MAX_REVEALED_DEPTH;
  const [isOpen, setOpen] = useState(isRevealed || path === '/');
  useEffect(() => setOpen((wasOpen) => wasOpen || isRevealed), [selection.path]);
  const row = { tree, depth, isSelected, takesFocus };
  const name = span(
    'grow clip',
    path === prefix ? span('muted', t('(the prefix itself)')) : keyText(path.slice(prefix.length)),
  );
  if (!isPrefix) {
    return h(
      TreeRow,
      { ...row, onClick: () => navigate(selectionUrl({ key: path })) },
      span('twisty'),
      icon('file'),
      name,
    );
  }

  /** @param {Event} event */
  function toggle(event) {
    event.stopPropagation();
    setOpen(!isOpen);
  }

  function onClick() {
    setOpen(!(isSelected && isOpen));
    navigate(selectionUrl({ prefix: path }));
  }

  return fragment(
    h(
      TreeRow,
      { ...row, isOpen, onClick },
      span({ class: 'twisty', onClick: toggle }, icon(isOpen ? 'down' : 'right')),
      icon('folder'),
      name,
      span('muted small', formatCompact(child.sums?.keys)),
    ),
    isOpen && h(TreeLevel, { prefix: path, depth: depth + 1, tree }),
  );
}
