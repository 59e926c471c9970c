// The format of `etcdctl export`, which docs/operating/export.md describes. A test compares both programs' files.
import { decodeUtf8, encodeUtf8, shortKey } from '../data/bytes.js';
import { t } from '../language/language.js';

/** A shell or an editor that recodes the file changes this text too. */
const ENCODING_CHECK = 'é✓';
/** Begins a key that is not text. */
const BASE64_KEY = 'base64:';

const ESCAPED = /(?! )[\p{C}\p{Z}\ufffd]/gu;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"(\s*:)?|[{}]|,(?=\s*[}\]])/g;

/** @param {Bytes} bytes */
function textOrNull(bytes) {
  return bytes.includes('\0') ? null : decodeUtf8(bytes);
}

/**
 * A JSON string in which a reviewer can see every character.
 * @param {string} text
 */
function quote(text) {
  const escape = (/** @type {string} */ unit) =>
    '\n\r\t'.includes(unit)
      ? JSON.stringify(unit).slice(1, -1)
      : `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `"${text.replace(/["\\]/g, '\\$&').replace(ESCAPED, (character) => character.replace(/[^]/g, escape))}"`;
}

/**
 * The parts of the file.
 * @param {[Bytes, Bytes][]} entries keys and values, in the order of the keys
 */
export function formatExport(entries) {
  const members = entries.map(([key, value], index) => {
    const name = textOrNull(key);
    const lines = textOrNull(value)?.split('\n').map(quote);
    const content = !lines
      ? `{"base64": "${btoa(value)}"}`
      : lines.length === 1
        ? lines[0]
        : `[\n      ${lines.join(',\n      ')}\n    ]`;
    const quoted = quote(name === null || name.startsWith(BASE64_KEY) ? BASE64_KEY + btoa(key) : name);
    return `${index > 0 ? ',' : ''}\n    ${quoted}: ${content}`;
  });
  return [`{\n  "encoding-check": "${ENCODING_CHECK}",\n  "keys": {`, ...members, '\n  }\n}\n'];
}

/** @param {Uint8Array} file */
function decodeFile(file) {
  const charset =
    file[0] === 0xff || file[1] === 0 ? 'utf-16le' : file[0] === 0xfe || file[0] === 0 ? 'utf-16be' : 'utf-8';
  const text = new TextDecoder(charset).decode(file);
  if (text.includes('\ufffd')) {
    throw new Error(t('The file is not valid UTF-8 or UTF-16.'));
  }
  return text;
}

/**
 * Unlike `JSON.parse`, it takes trailing commas, and refuses a repeated name.
 * @param {string} text
 * @returns {unknown}
 */
function parseJson(text) {
  /** @type {Set<string>[]} */
  const objects = [];
  const strict = text.replace(TOKEN, (token, colon) => {
    if (token === '{') {
      objects.push(new Set());
    } else if (token === '}') {
      objects.pop();
    } else if (colon) {
      const name = JSON.parse(token.slice(0, -colon.length));
      if (objects.at(-1)?.has(name)) {
        throw new Error(t('The file has {0} twice.', shortKey(encodeUtf8(name))));
      }
      objects.at(-1)?.add(name);
    }
    return token === ',' ? ' ' : token;
  });
  return JSON.parse(strict);
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
function isObject(value) {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** @param {unknown} text */
function fromText(text) {
  return typeof text === 'string' && !/\p{Cs}/u.test(text) ? encodeUtf8(text) : null;
}

/**
 * Like Go, it skips line breaks and requires the padding. Without that, most plain words would be valid.
 * @param {unknown} lines
 */
function fromStrictBase64(lines) {
  const text = typeof lines === 'string' ? lines.replace(/[\r\n]/g, '') : '?';
  return text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text) ? atob(text) : null;
}

/** @param {unknown} value */
function parseValue(value) {
  if (Array.isArray(value)) {
    return value.every((line) => typeof line === 'string') ? fromText(value.join('\n')) : null;
  }
  if (isObject(value)) {
    return Object.keys(value).join().toLowerCase() === 'base64' ? fromStrictBase64(Object.values(value)[0]) : null;
  }
  return fromText(value);
}

/**
 * The keys and values of a file. It throws an error that can be shown if any part of the file is invalid.
 * @param {Uint8Array} file
 * @param {Bytes} prefix is put before each key, as by `etcdctl import --prefix`
 */
export function parseExport(file, prefix) {
  let document;
  try {
    document = parseJson(decodeFile(file));
  } catch (thrown) {
    throw thrown instanceof SyntaxError ? new Error(t('This is not valid {0}: {1}', 'JSON', thrown.message)) : thrown;
  }
  const { keys, 'encoding-check': check = ENCODING_CHECK, ...others } = isObject(document) ? document : {};
  if (!isObject(keys) || Object.keys(others).length > 0) {
    throw new Error(t('This is not a file of “etcdctl export”. “etcdctl import” reads further formats.'));
  }
  if (check !== ENCODING_CHECK) {
    throw new Error(t('A shell or an editor has changed the characters outside ASCII in this file.'));
  }
  /** @type {Map<Bytes, Bytes>} */
  const entries = new Map();
  for (const [name, content] of Object.entries(keys)) {
    const key = name.startsWith(BASE64_KEY) ? fromStrictBase64(name.slice(BASE64_KEY.length)) : fromText(name);
    const value = parseValue(content);
    if (!key || value === null) {
      throw new Error(t('The entry “{0}” has an invalid key or value.', shortKey(encodeUtf8(name))));
    }
    const target = prefix ? `${prefix.replace(/\/$/, '')}/${key.replace(/^\//, '')}` : key;
    if (entries.has(target)) {
      throw new Error(t('The file has {0} twice.', shortKey(target)));
    }
    entries.set(target, value);
  }
  return entries;
}
