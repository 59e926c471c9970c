import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { div, fragment, textarea } from '../components/elements.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';

/** @import { Format } from './formats.js' */

/** @typedef {ReturnType<typeof import('./code-mirror.js').createEditor>} CodeEditor */

/** A text area takes seconds to lay out a megabyte, so a longer text waits for CodeMirror. */
const MAX_AREA_LENGTH = 100_000;

/**
 * A text area that CodeMirror replaces once it has loaded. So the user can type at once, also over a slow connection,
 * and can still edit if the library fails to load.
 * @param {{ text: string, format: Format, onChange: (text: string) => void }} props
 */
export function TextInput(props) {
  const { text, format, onChange } = props;
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const host = useRef(/** @type {HTMLDivElement | null} */ (null));
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState(/** @type {CodeEditor | null} */ (null));
  const { data: library, error } = useQuery(() => import('./code-mirror.js'), []);
  const showsArea = !editor && (Boolean(error) || text.length <= MAX_AREA_LENGTH);

  useLayoutEffect(() => {
    area.current?.setSelectionRange(0, 0);
    area.current?.focus();
  }, []);
  useLayoutEffect(() => {
    if (!library || !host.current) {
      return undefined;
    }
    const created = library.createEditor(host.current, {
      text,
      caret: area.current?.selectionStart ?? 0,
      onChange: (changed) => latest.current.onChange(changed),
    });
    if (!showsArea || document.activeElement === area.current) {
      created.focus();
    }
    setEditor(created);
    return created.destroy;
  }, [library]);
  useLayoutEffect(() => editor?.setText(text), [editor, text]);
  useLayoutEffect(() => editor?.setFormat(format), [editor, format]);

  return fragment(
    textarea({
      ref: area,
      hidden: !showsArea,
      'aria-label': t('Value'),
      // A text area would turn a carriage return into a line feed.
      readOnly: text.includes('\r'),
      spellcheck: false,
      value: showsArea ? text : undefined,
      onInput: (event) => onChange(event.currentTarget.value),
    }),
    div({ ref: host, class: 'code-editor', hidden: !library }),
  );
}
