import { asText, encodeUtf8 } from '../data/bytes.js';
import { formatHex, parseHex } from '../data/hex.js';
import { Store } from '../state/store.js';

/**
 * A text area turns every line end into LF. So text is edited as text only if all its line ends are of one kind, which
 * saving restores. Other values are edited in hexadecimal, or can only be replaced if they are too large for that.
 * @typedef {object} Content
 * @property {'lf' | 'crlf' | 'hex' | 'bytes'} encoding
 * @property {string} text
 */

/** @typedef {Content & { base: Entry | null }} Draft */

const MAX_HEX_BYTES = 128 * 1024;

/** The open edits by key. They are kept only in memory, because values can be secret. */
export const drafts = new Store(/** @type {Map<Bytes, Draft>} */ (new Map()));
let owner = '';

window.addEventListener('beforeunload', (event) => {
  if ([...drafts.value.values()].some(isModified)) {
    event.preventDefault();
  }
});

/**
 * Drafts survive a new sign-in of the same user only.
 * @param {string} user empty while authentication is off
 */
export function keepDraftsOf(user) {
  if (user && owner && owner !== user) {
    drafts.set(new Map());
  }
  owner = user;
}

/**
 * @param {Bytes} key
 * @param {Draft | null} draft
 */
export function setDraft(key, draft) {
  const all = new Map(drafts.value);
  if (draft) {
    all.set(key, draft);
  } else {
    all.delete(key);
  }
  drafts.set(all);
}

/** @param {Bytes} key */
export function dropIfUnmodified(key) {
  const draft = drafts.value.get(key);
  if (draft && !isModified(draft)) {
    setDraft(key, null);
  }
}

/** @param {Entry | null} base */
export function newDraft(base) {
  return { base, ...toContent(base?.value ?? '') };
}

/** @param {Draft} draft */
export function isModified(draft) {
  return contentBytes(draft) !== (draft.base?.value ?? '');
}

/**
 * @param {Bytes} value
 * @returns {Content}
 */
export function toContent(value, wantsHex = false) {
  const text = wantsHex ? null : asText(value);
  if (text !== null && !text.includes('\r')) {
    return { encoding: 'lf', text };
  }
  if (text !== null && !/[\r\n]/.test(text.replaceAll('\r\n', ''))) {
    return { encoding: 'crlf', text: text.replaceAll('\r\n', '\n') };
  }
  return value.length <= MAX_HEX_BYTES
    ? { encoding: 'hex', text: formatHex(value) }
    : { encoding: 'bytes', text: value };
}

/**
 * Returns null for malformed hexadecimal.
 * @param {Content} content
 */
export function contentBytes({ encoding, text }) {
  switch (encoding) {
    case 'lf':
      return encodeUtf8(text);
    case 'crlf':
      return encodeUtf8(text.replaceAll('\n', '\r\n'));
    case 'hex':
      return parseHex(text);
    case 'bytes':
      return text;
  }
}
