import { useMemo } from 'preact/hooks';
import { p } from '../components/elements.js';
import { compareValues } from '../data/difference.js';
import { codeBlock, codeLine, visibleText } from './code-view.js';

const SIGNS = { same: '', gap: '⋯', added: '+', removed: '−' };

/** @param {{ before: Bytes, after: Bytes }} props */
export function DiffView({ before, after }) {
  return useMemo(() => {
    if (before === after) {
      return p('card-body muted', after ? 'The value is the same.' : 'The value is empty.');
    }
    const lines = compareValues(before, after).map(({ kind, text }) => codeLine(SIGNS[kind], visibleText(text), kind));
    return codeBlock('Difference', lines, 'diff');
  }, [before, after]);
}
