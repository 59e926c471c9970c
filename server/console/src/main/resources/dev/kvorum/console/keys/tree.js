import { h } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { div } from '../components/elements.js';
import { t } from '../language/language.js';
import { TreeLevel } from './tree-level.js';

/** @import { TreeSelection } from './tree-row.js' */

/**
 * The tree is one tab stop. Its rows are siblings in the DOM, and `aria-level` gives their depth.
 * @param {{ selection: TreeSelection }} props
 */
export function KeyTree({ selection }) {
  const ref = useRef(/** @type {HTMLDivElement | null} */ (null));
  const [activeId, setActiveId] = useState('');
  const rows = () => Array.from(ref.current?.querySelectorAll('div') ?? []).filter((row) => row.role === 'treeitem');

  /** @param {HTMLElement | undefined} row */
  function activate(row) {
    if (row) {
      setActiveId(row.id);
      row.scrollIntoView({ block: 'nearest' });
    }
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    const all = rows();
    const index = Math.max(
      0,
      all.findIndex((row) => row.id === activeId),
    );
    const row = all[index];
    if (!row || event.ctrlKey || event.metaKey || event.altKey) {
      return;
    }
    if (event.key === 'Enter' || event.key === ' ') {
      row.click();
    } else if (row.ariaExpanded && event.key === (row.ariaExpanded === 'true' ? 'ArrowLeft' : 'ArrowRight')) {
      row.querySelector('.twisty')?.dispatchEvent(new MouseEvent('click'));
    } else {
      const target = rowAfterKey(event.key, all, index);
      if (!target) {
        return;
      }
      activate(target);
    }
    event.preventDefault();
  }

  function onFocus() {
    if (!activeId && ref.current?.matches(':focus-visible')) {
      activate(rows().find((row) => row.ariaSelected === 'true') ?? rows()[0]);
    }
  }

  return div(
    {
      ref,
      class: 'tree',
      role: 'tree',
      tabIndex: 0,
      'aria-label': t('Keys'),
      'aria-activedescendant': activeId || undefined,
      onKeyDown,
      onFocus,
    },
    h(TreeLevel, { prefix: '', depth: 1, tree: { selection, activeId, setActiveId } }),
  );
}

/**
 * @param {string} pressed
 * @param {HTMLElement[]} rows
 * @param {number} index of the active row
 */
function rowAfterKey(pressed, rows, index) {
  const depth = Number(rows[index]?.ariaLevel);
  const before = rows.slice(0, index);
  const after = rows.slice(index + 1);
  switch (pressed) {
    case 'ArrowDown':
      return after[0];
    case 'ArrowUp':
      return before.at(-1);
    case 'ArrowRight':
      return rows[index]?.ariaExpanded ? after[0] : undefined;
    case 'ArrowLeft':
      return before.findLast((row) => Number(row.ariaLevel) < depth);
    case 'Home':
      return rows[0];
    case 'End':
      return rows.at(-1);
    default:
      return /^\w$/.test(pressed) ? [...after, ...before].find((row) => row.innerText.startsWith(pressed)) : undefined;
  }
}
