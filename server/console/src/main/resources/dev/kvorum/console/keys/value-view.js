import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { copyButton } from '../components/clipboard.js';
import { choiceLinks, chosen, iconButton } from '../components/controls.js';
import { div, fragment, span } from '../components/elements.js';
import { facts } from '../components/layout.js';
import { emptyState } from '../components/states.js';
import { asText, shortKey, toArray } from '../data/bytes.js';
import { indentJson, isJsonDocument } from '../data/json.js';
import { describeKubernetes } from '../data/kubernetes.js';
import { HexView, TextView } from './code-view.js';

/**
 * @param {Bytes} key
 * @param {Bytes} value
 */
function download(key, value) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([toArray(value)], { type: 'application/octet-stream' }));
  link.download =
    key
      .slice(key.lastIndexOf('/') + 1)
      .slice(0, 100)
      .replace(/[^\w.-]/g, '_') || 'value';
  link.click();
  URL.revokeObjectURL(link.href);
}

/** @param {Bytes} value */
function classify(value) {
  const text = asText(value);
  return {
    text,
    json: text !== null && isJsonDocument(text) ? indentJson(text) : null,
    kubernetes: describeKubernetes(value),
  };
}

/** @param {{ name: Bytes, value: Bytes }} props */
export function ValueView({ name, value }) {
  const { text, json, kubernetes } = useMemo(() => classify(value), [value]);
  /** @type {Record<string, string>} */
  const views =
    text === null ? { hex: 'Hex', text: 'Text' } : { ...(json && { json: 'JSON' }), text: 'Text', hex: 'Hex' };
  const view = chosen('view', views);
  const shownText = useMemo(
    () => (view === 'text' ? (text ?? new TextDecoder().decode(toArray(value))) : json),
    [value, view],
  );
  if (!value) {
    return div('card', emptyState('file', 'The value is empty', 'The key exists, and its value has no bytes.'));
  }
  return fragment(
    kubernetes &&
      div(
        'callout',
        facts(Object.fromEntries(Object.entries(kubernetes).map(([title, fact]) => [title, shortKey(fact)]))),
      ),
    div(
      'card',
      div(
        'toolbar',
        choiceLinks('segments', 'Format', 'view', views),
        span('grow'),
        text !== null && copyButton('Copy the value', text),
        iconButton('download', 'Download the value', () => download(name, value)),
      ),
      view === 'hex'
        ? h(HexView, { value })
        : h(TextView, { key: view, text: shownText ?? '', hasColours: view === 'json' }),
    ),
  );
}
