import { h } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { textButton } from '../components/controls.js';
import { div, input, option, select, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { badge } from '../components/layout.js';
import { emptyState, notice } from '../components/states.js';
import { fromArray } from '../data/bytes.js';
import { decodeExactly } from '../data/charsets.js';
import { formatBytes } from '../data/format.js';
import { indentJson, isJsonDocument } from '../data/json.js';
import { t } from '../language/language.js';
import { useAction } from '../state/query.js';
import { isText, requireBytes, textContent, toContent } from './content.js';
import { FORMAT_NAMES, findProblem } from './formats.js';
import { TextInput } from './text-input.js';

/** @import { Charset } from '../data/charsets.js' */
/** @import { Draft } from './drafts.js' */
/** @import { Format, Problem } from './formats.js' */

const MAX_FILE_BYTES = 16 * 2 ** 20;
const CHECK_DELAY_MILLIS = 300;
const ENCODINGS = { lf: t('Text'), crlf: t('Text with CRLF'), hex: t('Hexadecimal'), bytes: t('Bytes') };

/**
 * Why the text is not valid, a moment after the last keystroke.
 * @param {Format} format
 * @param {string} text
 */
function useProblem(format, text) {
  const [problem, setProblem] = useState(/** @type {string | null} */ (null));
  useEffect(() => {
    let isCurrent = true;
    const show = (/** @type {Problem | null} */ found) => isCurrent && setProblem(found?.message ?? null);
    // If the parser does not load, saving reports that.
    const timer = setTimeout(() => findProblem(format, text).then(show, () => show(null)), CHECK_DELAY_MILLIS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [format, text]);
  return text ? problem : null;
}

/**
 * @param {string} title
 * @param {string} value
 * @param {Record<string, string>} choices
 * @param {(value: string) => void} onChange
 */
function toolbarSelect(title, value, choices, onChange) {
  return select(
    { 'aria-label': title, value, onChange: (event) => onChange(event.currentTarget.value) },
    Object.entries(choices).map(([choice, text]) => option({ value: choice }, text)),
  );
}

/** @param {{ draft: Draft, format: Format, onChange: (changes: Partial<Draft>) => void }} props */
export function ValueInput({ draft, format, onChange }) {
  const { start, error } = useAction();
  const picker = useRef(/** @type {HTMLInputElement | null} */ (null));
  const { encoding, charset, text } = draft;
  const problem = useProblem(format, text);
  const canIndent = format === 'json' && !problem;

  function switchEncoding() {
    const content = toContent(requireBytes(draft), isText(draft));
    if (content.encoding === encoding) {
      throw new Error(t('The value is binary, so editing it as text would change other bytes.'));
    }
    onChange(content);
  }

  /**
   * UTF-8 converts the text. Another charset corrects the guess, and keeps the bytes.
   * @param {Charset} wanted
   */
  function switchCharset(wanted) {
    const decoded = wanted === 'UTF-8' ? null : decodeExactly(requireBytes(draft), wanted);
    if (!decoded && wanted !== 'UTF-8') {
      throw new Error(t('The value is not valid in {0}.', wanted));
    }
    onChange(decoded ? textContent(decoded) : { charset: wanted, hasMark: false });
  }

  /** @param {HTMLInputElement} field */
  async function loadFile(field) {
    const file = field.files?.[0];
    field.value = '';
    if (!file) {
      return;
    }
    if (file.size > MAX_FILE_BYTES) {
      throw new Error(t('The file has {0}, which is too large for a value.', formatBytes(file.size)));
    }
    onChange(toContent(fromArray(new Uint8Array(await file.arrayBuffer()))));
  }

  const charsets = charset.startsWith('UTF-16') ? [charset] : ['GBK', 'Windows-1252'];
  return div(
    'card',
    div(
      'toolbar wrap',
      badge('neutral', ENCODINGS[encoding]),
      isText(draft) &&
        toolbarSelect(t('Format'), format, FORMAT_NAMES, (name) => onChange({ format: /** @type {Format} */ (name) })),
      charset !== 'UTF-8' &&
        toolbarSelect(
          t('Encoding'),
          charset,
          { ...Object.fromEntries(charsets.map((name) => [name, name])), 'UTF-8': t('Convert to UTF-8') },
          (name) => start(() => switchCharset(/** @type {Charset} */ (name))),
        ),
      span('grow'),
      canIndent &&
        textButton(t('Indent'), () => isJsonDocument(text) && onChange({ text: indentJson(text) }), { kind: 'quiet' }),
      textButton(isText(draft) ? t('As hex') : t('As text'), () => start(switchEncoding), { kind: 'quiet' }),
      textButton(t('Load a file'), () => picker.current?.click(), { kind: 'quiet' }),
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
          t('This is too large to edit in hexadecimal. Load a file to replace it.'),
        )
      : // A new editor for each encoding, so that its undo cannot bring back text of another one.
        h(TextInput, { key: encoding + charset, text, format, onChange: (typed) => onChange({ text: typed }) }),
    div({ class: 'problem', role: 'status' }, problem && [icon('alert'), problem]),
  );
}
