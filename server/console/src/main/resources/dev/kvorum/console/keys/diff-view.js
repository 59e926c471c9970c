import { useMemo } from 'preact/hooks';
import { div, fragment, mark, p, span } from '../components/elements.js';
import { notice, skeleton } from '../components/states.js';
import { shortKey } from '../data/bytes.js';
import { compareTexts, compareValues } from '../data/difference.js';
import { encryptionOf } from '../data/kubernetes.js';
import { codeBlock, codeLine, visibleText } from './code-view.js';
import { hiddenSecret, useYaml } from './objects.js';

/** @import { DiffLine } from '../data/difference.js' */

const SIGNS = { same: '', gap: '⋯', added: '+', removed: '−' };

/** @param {{ name: Bytes, before: Bytes, after: Bytes }} props */
export function DiffView({ name, before, after }) {
  const { yaml, isHidden, isLoading, warning, secretToggle, managedFieldsToggle } = useYaml(name, [before, after]);
  const difference = useMemo(() => {
    if (before === after) {
      return p('card-body muted', after ? 'The value is the same.' : 'The value is empty.');
    } else if (isLoading) {
      return skeleton();
    } else if (yaml && yaml[0] !== yaml[1]) {
      return diffBlock(compareTexts(yaml[0].trimEnd(), yaml[1].trimEnd()));
    }
    return fragment(
      yaml && notice('neutral', 'The YAML is the same. The bytes differ, for example in the managed fields.'),
      isHidden ? hiddenSecret(name) : diffBlock(compareValues(before, after)),
    );
  }, [name, before, after, yaml, isHidden, isLoading]);
  const encryption = encryptionOf(after) ?? encryptionOf(before);
  return fragment(
    (yaml || secretToggle) && div('toolbar', span('grow'), secretToggle, yaml && managedFieldsToggle),
    warning,
    encryption && notice('neutral', `Kubernetes has encrypted this object with ${shortKey(encryption.provider)}.`),
    difference,
  );
}

/** @param {DiffLine[]} lines */
function diffBlock(lines) {
  const rows = lines.map((line) => codeLine(SIGNS[line.kind], markedText(line), line.kind));
  return codeBlock('Difference', rows, 'diff');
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
