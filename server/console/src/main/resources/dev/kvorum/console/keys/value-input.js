import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { textButton } from '../components/controls.js';
import { div, input, span, textarea } from '../components/elements.js';
import { badge } from '../components/layout.js';
import { emptyState, notice } from '../components/states.js';
import { fromArray } from '../data/bytes.js';
import { formatBytes } from '../data/format.js';
import { indentJson, isJsonDocument } from '../data/json.js';
import { useAction } from '../state/query.js';
import { contentBytes, toContent } from './drafts.js';

/** @import { Content, Draft } from './drafts.js' */

const MAX_FILE_BYTES = 16 * 2 ** 20;
const ENCODINGS = { lf: 'Text', crlf: 'Text with CRLF', hex: 'Hexadecimal', bytes: 'Bytes' };

/** @param {Content} content */
export function requireBytes(content) {
  const bytes = contentBytes(content);
  if (bytes === null) {
    throw new Error('Write each byte as two hexadecimal digits, such as “0a ff”.');
  }
  return bytes;
}

/** @param {{ draft: Draft, onChange: (content: Content) => void }} props */
export function ValueInput({ draft, onChange }) {
  const { start, error } = useAction();
  const area = useRef(/** @type {HTMLTextAreaElement | null} */ (null));
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const { encoding, text, base } = draft;
  const isText = encoding === 'lf' || encoding === 'crlf';
  const wasJson = useMemo(() => isJsonDocument(base?.value ?? ''), [base]);
  const isValidJson = useMemo(() => isText && isJsonDocument(text), [isText, text]);
  useLayoutEffect(() => {
    area.current?.setSelectionRange(0, 0);
    area.current?.focus();
  }, []);

  function switchEncoding() {
    const content = toContent(requireBytes(draft), isText);
    if (content.encoding === encoding) {
      throw new Error('The value is binary or has mixed line ends, so editing it as text would change other bytes.');
    }
    onChange(content);
  }

  /** @param {HTMLInputElement} field */
  async function loadFile(field) {
    const file = field.files?.[0];
    field.value = '';
    if (!file) {
      return;
    }
    if (file.size > MAX_FILE_BYTES) {
      throw new Error(`The file has ${formatBytes(file.size)}, which is too large for a value.`);
    }
    onChange(toContent(fromArray(new Uint8Array(await file.arrayBuffer()))));
  }

  return div(
    'card',
    div(
      'toolbar',
      badge('neutral', ENCODINGS[encoding]),
      wasJson && isText && !isValidJson && badge('warning', 'Not valid JSON'),
      span('grow'),
      isValidJson && textButton('Indent', () => onChange({ encoding, text: indentJson(text) }), { kind: 'quiet' }),
      textButton(isText ? 'As hex' : 'As text', () => start(switchEncoding), { kind: 'quiet' }),
      textButton('Load a file', () => picker.current?.click(), { kind: 'quiet' }),
      input({
        ref: picker,
        type: 'file',
        hidden: true,
        onChange: (event) => start(() => loadFile(event.currentTarget)),
      }),
    ),
    error && notice('critical', error.message),
    encoding === 'bytes'
      ? emptyState(
          'file',
          formatBytes(text.length),
          'This is too large to edit in hexadecimal. Load a file to replace it.',
        )
      : textarea({
          ref: area,
          'aria-label': 'Value',
          spellcheck: false,
          value: text,
          onInput: (event) => onChange({ encoding, text: event.currentTarget.value }),
        }),
  );
}
