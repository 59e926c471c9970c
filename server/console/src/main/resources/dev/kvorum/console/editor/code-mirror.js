// The only module that imports CodeMirror, which the browser loads when the first value is edited.
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { HighlightStyle, StreamLanguage, bracketMatching, syntaxHighlighting } from '@codemirror/language';
import { json } from '@codemirror/legacy-modes/mode/javascript';
import { properties } from '@codemirror/legacy-modes/mode/properties';
import { toml } from '@codemirror/legacy-modes/mode/toml';
import { yaml } from '@codemirror/legacy-modes/mode/yaml';
import { searchKeymap } from '@codemirror/search';
import { Compartment, EditorState } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { t } from '../language/language.js';

/** @import { Format } from './formats.js' */

const MODES = { yaml, json: { ...json, tokenTable: { property: tags.propertyName } }, properties, toml };

const COLOURS = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.variableName), tags.atom, tags.heading], color: 'var(--accent)' },
  { tag: [tags.string, tags.quote], color: 'var(--good)' },
  { tag: [tags.number, tags.bool, tags.null, tags.keyword], color: 'var(--warning)' },
  { tag: [tags.comment, tags.meta], color: 'var(--muted)' },
]);

const THEME = EditorView.theme({
  '&': { height: '100%' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: 'inherit' },
  '.cm-content': { padding: '8px 0', caretColor: 'var(--text)' },
  '.cm-gutters': { border: 'none', background: 'none', color: 'var(--muted)' },
  '.cm-lineNumbers .cm-gutterElement': { minWidth: '44px', padding: '0 8px 0 12px' },
  '.cm-specialChar': { color: 'var(--critical)' },
  '.cm-panels': { borderColor: 'var(--border)', background: 'var(--subtle)', color: 'inherit' },
  '.cm-button, .cm-textfield, .cm-search [name=close]': {
    background: 'var(--surface)',
    color: 'inherit',
    font: 'inherit',
  },
  '.cm-panel.cm-search label': { fontSize: 'inherit' },
});

const PHRASES = {
  Find: t('Find'),
  Replace: t('Replace with'),
  next: t('Next match'),
  previous: t('Previous match'),
  all: t('All matches'),
  'match case': t('Match case'),
  regexp: t('Regex'),
  'by word': t('Whole words'),
  replace: t('Replace'),
  'replace all': t('Replace all'),
  close: t('Close'),
};

/**
 * Chromium would copy the colour of replaced text into a style attribute, which the page's policy refuses.
 * @param {InputEvent} event
 * @param {EditorView} view
 */
function replaceSelection({ inputType, data }, view) {
  if (inputType !== 'insertText' || !data || view.state.selection.main.empty) {
    return false;
  }
  view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
  return true;
}

/**
 * The editor lives in a shadow root, because only there it sets its styles in a way that the page's policy allows.
 * Tab is not bound, so that the keyboard can leave the editor.
 * @param {HTMLElement} host
 * @param {{ text: string, caret: number, onChange: (text: string) => void }} options
 */
export function createEditor(host, { text, caret, onChange }) {
  const mode = new Compartment();
  let shown = text;
  const view = new EditorView({
    parent: host.attachShadow({ mode: 'open' }),
    doc: text,
    selection: { anchor: Math.min(caret, text.length) },
    extensions: [
      // A carriage return stays a character of its line, so mixed line ends are kept.
      EditorState.lineSeparator.of('\n'),
      EditorView.clipboardInputFilter.of((pasted) => pasted.replaceAll('\r\n', '\n')),
      EditorState.phrases.of(PHRASES),
      EditorView.contentAttributes.of({ 'aria-label': t('Value'), tabindex: '0' }),
      EditorView.lineWrapping,
      lineNumbers(),
      highlightSpecialChars({ addSpecialChars: /[\u00a0\u2000-\u200a]/ }),
      history(),
      bracketMatching(),
      syntaxHighlighting(COLOURS),
      keymap.of([...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'), ...historyKeymap, ...searchKeymap]),
      EditorView.domEventHandlers({ beforeinput: replaceSelection }),
      THEME,
      mode.of([]),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (docChanged && state.doc.toString() !== shown) {
          shown = state.doc.toString();
          onChange(shown);
        }
      }),
    ],
  });
  return {
    focus: () => view.focus(),
    destroy: () => view.destroy(),
    /** @param {string} wanted */
    setText(wanted) {
      if (wanted !== shown) {
        shown = wanted;
        view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: wanted } });
      }
    },
    /** @param {Format} format */
    setFormat: (format) =>
      view.dispatch({ effects: mode.reconfigure(format === 'text' ? [] : StreamLanguage.define(MODES[format])) }),
  };
}
