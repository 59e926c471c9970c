import { h } from 'preact';
import { useMemo } from 'preact/hooks';
import { copyButton } from '../components/clipboard.js';
import { choiceLinks, chosen, iconButton } from '../components/controls.js';
import { download } from '../components/download.js';
import { div, fragment, span } from '../components/elements.js';
import { facts } from '../components/layout.js';
import { emptyState, skeleton } from '../components/states.js';
import { shortKey, toArray } from '../data/bytes.js';
import { decodeText } from '../data/charsets.js';
import { formatBytes } from '../data/format.js';
import { indentJson, isJsonDocument } from '../data/json.js';
import { encryptionOf, identityOf } from '../data/kubernetes.js';
import { t } from '../language/language.js';
import { HexView, TextView } from './code-view.js';
import { hiddenSecret, useDecompressed, useYaml } from './objects.js';

/**
 * What the value says about itself, if Kubernetes has stored it as protobuf, compressed or encrypted.
 * @param {Bytes} stored
 * @param {Bytes} value decompressed
 * @returns {[string, string][]}
 */
function kubernetesFacts(stored, value) {
  const encryption = encryptionOf(value);
  if (encryption) {
    return [
      ['Kubernetes', t('Encrypted object')],
      [t('Provider'), shortKey(encryption.provider)],
      [t('Key name'), shortKey(encryption.keyName)],
    ];
  }
  const identity = identityOf(value);
  return [
    [t('Kubernetes kind'), identity ? shortKey(identity.kind) || t('Unknown') : ''],
    [t('API version'), shortKey(identity?.apiVersion ?? '')],
    [t('Namespace'), shortKey(identity?.namespace ?? '')],
    [t('Name'), shortKey(identity?.name ?? '')],
    [t('Size without compression'), stored === value ? '' : formatBytes(value.length)],
  ];
}

/** @param {Bytes} value */
function classify(value) {
  const text = decodeText(value)?.text ?? null;
  return { text, json: text !== null && isJsonDocument(text) ? indentJson(text) : null };
}

/** @param {{ name: Bytes, value: Bytes }} props */
export function ValueView({ name, value: stored }) {
  return useDecompressed([stored], ([value = '']) => h(PlainValueView, { name, stored, value }));
}

/** @param {{ name: Bytes, stored: Bytes, value: Bytes }} props */
function PlainValueView({ name, stored, value }) {
  const { text, json } = useMemo(() => classify(value), [value]);
  const kubernetes = useMemo(() => kubernetesFacts(stored, value), [stored, value]);
  const object = useYaml(name, [value]);
  const yaml = object.yaml?.[0];
  /** @type {Record<string, string>} */
  const views = {
    ...(yaml && { yaml: 'YAML' }),
    ...(text === null
      ? { hex: t('Hex'), text: t('Text') }
      : { ...(json && { json: 'JSON' }), text: t('Text'), hex: t('Hex') }),
  };
  const view = chosen('view', views);
  const shownText = useMemo(
    () =>
      view === 'text' ? (text ?? new TextDecoder().decode(toArray(value))) : view === 'yaml' ? yaml?.trimEnd() : json,
    [value, view, yaml],
  );
  if (!value) {
    return div('card', emptyState('file', t('The value is empty'), t('The key exists, and its value has no bytes.')));
  }
  if (object.isLoading) {
    return skeleton();
  }
  return fragment(
    kubernetes.some(([, fact]) => fact) && div('callout', facts(kubernetes)),
    object.warning,
    div(
      'card',
      div(
        'toolbar',
        choiceLinks('segments', t('Format'), 'view', views),
        span('grow'),
        object.secretToggle,
        view === 'yaml' && object.managedFieldsToggle,
        view === 'yaml'
          ? copyButton(t('Copy the YAML'), yaml ?? '')
          : text !== null && !object.isHidden && copyButton(t('Copy the value'), text),
        iconButton('download', t('Download the value'), () =>
          download(name.slice(name.lastIndexOf('/') + 1) || 'value', [toArray(stored)]),
        ),
      ),
      object.isHidden && view !== 'yaml'
        ? hiddenSecret(name)
        : view === 'hex'
          ? h(HexView, { value })
          : h(TextView, { key: view, text: shownText ?? '', format: view }),
    ),
  );
}
