import { useMemo } from 'preact/hooks';
import { mark, p } from '../components/elements.js';
import { compareValues } from '../data/difference.js';
import { codeBlock, codeLine, visibleText } from './code-view.js';

/** @import { DiffLine } from '../data/difference.js' */

const SIGNS = { same: '', gap: '⋯', added: '+', removed: '−' };

/** @param {{ before: Bytes, after: Bytes }} props */
export function DiffView({ before, after }) {
  return useMemo(() => {
    if (before === after) {
      return p('card-body muted', after ? 'The value is the same.' : 'The value is empty.');
    }
    const lines = compareValues(before, after).map((line) => codeLine(SIGNS[line.kind], markedText(line), line.kind));
    return codeBlock('Difference', lines, 'diff');
  }, [before, after]);
}

/** @param {DiffLine} line */
function markedText({ text, kept }) {
  if (!kept) {
    return visibleText(text);
  }
  const characters = [...text];
  const end = characters.length - kept.tail;
  const [head, changed, tail] = [
    characters.slice(0, kept.head),
    characters.slice(kept.head, end),
    characters.slice(end),
  ].map((part) => visibleText(part.join('')));
  return [head, mark('', changed), tail];
}
