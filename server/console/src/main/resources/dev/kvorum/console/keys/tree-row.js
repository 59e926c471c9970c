import { useEffect, useId } from 'preact/hooks';
import { div } from '../components/elements.js';

/** @typedef {{ path: Bytes, isPrefix: boolean }} TreeSelection */

/**
 * @typedef {object} TreeState
 * @property {TreeSelection} selection what the address names
 * @property {string} activeId the row that has the keyboard's focus
 * @property {import('preact/hooks').Dispatch<import('preact/hooks').StateUpdater<string>>} setActiveId
 */

const INDENT_PIXELS = 14;
const MAX_INDENTS = 10;

/**
 * @param {object} props
 * @param {TreeState} props.tree
 * @param {number} props.depth
 * @param {() => void} [props.onClick]
 * @param {boolean} [props.isSelected]
 * @param {boolean} [props.isOpen]
 * @param {boolean} [props.takesFocus]
 * @param {Children} [props.children]
 */
export function TreeRow({ tree, depth, onClick, isSelected = false, isOpen, takesFocus, children }) {
  const id = useId();
  useEffect(() => {
    if (isSelected || takesFocus) {
      tree.setActiveId(id);
      document.getElementById(id)?.scrollIntoView({ block: 'nearest' });
    }
  }, [isSelected, takesFocus]);
  useEffect(() => () => tree.setActiveId((active) => (active === id ? '' : active)), []);
  return div(
    {
      id,
      role: 'treeitem',
      class: tree.activeId === id ? 'active' : undefined,
      style: { paddingLeft: `${Math.min(depth - 1, MAX_INDENTS) * INDENT_PIXELS}px` },
      'aria-level': depth,
      'aria-selected': isSelected,
      'aria-expanded': isOpen,
      onClick: () => {
        tree.setActiveId(id);
        onClick?.();
      },
    },
    children,
  );
}
