import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { copyButton } from '../components/clipboard.js';
import { choiceLinks, chosen, iconButton } from '../components/controls.js';
import { div, fragment, span } from '../components/elements.js';
import { facts } from '../components/layout.js';
import { emptyState, skeleton } from '../components/states.js';
import { asText, shortKey, toArray } from '../data/bytes.js';
import { indentJson, isJsonDocument } from '../data/json.js';
import { describeKubernetes } from '../data/kubernetes.js';
import { HexView, TextView } from './code-view.js';
import { hiddenSecret, useYaml } from './objects.js';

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
  const object = useYaml(name, [value]);
  const yaml = object.yaml?.[0];
  /** @type {Record<string, string>} */
  const views = {
    ...(yaml && { yaml: 'YAML' }),
    ...(text === null ? { hex: 'Hex', text: 'Text' } : { ...(json && { json: 'JSON' }), text: 'Text', hex: 'Hex' }),
  };
  const view = chosen('view', views);
  const shownText = useMemo(
    () =>
      view === 'text' ? (text ?? new TextDecoder().decode(toArray(value))) : view === 'yaml' ? yaml?.trimEnd() : json,
    [value, view, yaml],
  );
  if (!value) {
    return div('card', emptyState('file', 'The value is empty', 'The key exists, and its value has no bytes.'));
  }
  if (object.isLoading) {
    return skeleton();
  }
  return fragment(
    kubernetes &&
      div(
        'callout',
        facts(Object.fromEntries(Object.entries(kubernetes).map(([title, fact]) => [title, shortKey(fact)]))),
      ),
    object.warning,
    div(
      'card',
      div(
        'toolbar',
        choiceLinks('segments', 'Format', 'view', views),
        span('grow'),
        object.secretToggle,
        view === 'yaml' && object.managedFieldsToggle,
        view === 'yaml'
          ? copyButton('Copy the YAML', yaml ?? '')
          : text !== null && !object.isHidden && copyButton('Copy the value', text),
        iconButton('download', 'Download the value', () => download(name, value)),
      ),
      object.isHidden && view !== 'yaml'
        ? hiddenSecret(name)
        : view === 'hex'
          ? h(HexView, { value })
          : h(TextView, { key: view, text: shownText ?? '', format: view }),
    ),
  );
}
