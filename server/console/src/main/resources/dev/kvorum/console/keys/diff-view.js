import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { div, fragment, mark, p, span } from '../components/elements.js';
import { notice, skeleton } from '../components/states.js';
import { shortKey } from '../data/bytes.js';
import { compareTexts, compareValues } from '../data/difference.js';
import { encryptionOf } from '../data/kubernetes.js';
import { t } from '../language/language.js';
import { codeBlock, codeLine, visibleText } from './code-view.js';
import { hiddenSecret, useDecompressed, useYaml } from './objects.js';

/** @import { DiffLine } from '../data/difference.js' */

const SIGNS = { same: '', gap: '⋯', added: '+', removed: '−' };

/** @param {{ name: Bytes, before: Bytes, after: Bytes }} props */
export function DiffView({ name, before: old, after: stored }) {
  return useDecompressed([old, stored], ([before = '', after = '']) => h(PlainDiffView, { name, before, after }));
}

/** @param {{ name: Bytes, before: Bytes, after: Bytes }} props */
function PlainDiffView({ name, before, after }) {
  const { yaml, isHidden, isLoading, warning, secretToggle, managedFieldsToggle } = useYaml(name, [before, after]);
  const difference = useMemo(() => {
    if (before === after) {
      return p('card-body muted', after ? t('The value is the same.') : t('The value is empty.'));
    } else if (isLoading) {
      return skeleton();
    } else if (yaml && yaml[0] !== yaml[1]) {
      return diffBlock(compareTexts(yaml[0].trimEnd(), yaml[1].trimEnd()));
    }
    return fragment(
      yaml && notice('neutral', t('The YAML is the same. The bytes differ, for example in the managed fields.')),
      isHidden ? hiddenSecret(name) : diffBlock(compareValues(before, after)),
    );
  }, [name, before, after, yaml, isHidden, isLoading]);
  const encryption = encryptionOf(after) ?? encryptionOf(before);
  return fragment(
    (yaml || secretToggle) && div('toolbar', span('grow'), secretToggle, yaml && managedFieldsToggle),
    warning,
    encryption && notice('neutral', t('Kubernetes has encrypted this object with {0}.', shortKey(encryption.provider))),
    difference,
  );
}

/** @param {DiffLine[]} lines */
function diffBlock(lines) {
  const rows = lines.map((line) => codeLine(SIGNS[line.kind], markedText(line), line.kind));
  return codeBlock(t('Difference'), rows, 'diff');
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
