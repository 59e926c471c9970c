import { decodeText, encodeText } from '../data/charsets.js';
import { formatHex, parseHex } from '../data/hex.js';
import { t } from '../language/language.js';

/** @import { Charset } from '../data/charsets.js' */

/**
 * A value while it is edited.
 * @typedef {object} Content
 * @property {'lf' | 'crlf' | 'hex' | 'bytes'} encoding with `crlf`, the text has LF in place of each CRLF. `bytes` is
 *   for binary data that is too large to edit in hexadecimal, and can only be replaced.
 * @property {Charset} charset
 * @property {string} text
 */

const MAX_HEX_BYTES = 128 * 1024;

/**
 * @param {{ text: string, charset: Charset }} decoded
 * @returns {Content}
 */
export function textContent({ text, charset }) {
  return text.includes('\r') && !/[\r\n]/.test(text.replaceAll('\r\n', ''))
    ? { encoding: 'crlf', charset, text: text.replaceAll('\r\n', '\n') }
    : { encoding: 'lf', charset, text };
}

/**
 * @param {Bytes} value
 * @returns {Content}
 */
export function toContent(value, wantsHex = false) {
  const decoded = wantsHex ? null : decodeText(value);
  if (decoded) {
    return textContent(decoded);
  }
  return value.length <= MAX_HEX_BYTES
    ? { encoding: 'hex', charset: 'UTF-8', text: formatHex(value) }
    : { encoding: 'bytes', charset: 'UTF-8', text: value };
}

/** @param {Content} content */
export function isText({ encoding }) {
  return encoding === 'lf' || encoding === 'crlf';
}

/**
 * Returns null for malformed hexadecimal, and for a character that the charset lacks.
 * @param {Content} content
 */
export function contentBytes({ encoding, charset, text }) {
  switch (encoding) {
    case 'lf':
      return encodeText(text, charset);
    case 'crlf':
      return encodeText(text.replaceAll('\n', '\r\n'), charset);
    case 'hex':
      return parseHex(text);
    case 'bytes':
      return text;
  }
}

/** @param {Content} content */
export function requireBytes(content) {
  const bytes = contentBytes(content);
  if (bytes === null) {
    throw new Error(
      isText(content)
        ? t('The value is in {0}, which lacks a character of this text. Remove it, or choose UTF-8.', content.charset)
        : t('Write each byte as two hexadecimal digits, such as “0a ff”.'),
    );
  }
  return bytes;
}
