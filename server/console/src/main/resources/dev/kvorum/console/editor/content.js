import { decodeText, encodeText, hasOnlyCrlf } from '../data/charsets.js';
import { formatHex, parseHex } from '../data/hex.js';
import { t } from '../language/language.js';

/** @import { Charset } from '../data/charsets.js' */

/**
 * A value while it is edited.
 * @typedef {object} Content
 * @property {'lf' | 'crlf' | 'hex' | 'bytes'} encoding with `crlf`, the text has LF in place of each CRLF. `bytes` is
 *   for binary data that is too large to edit in hexadecimal, and can only be replaced.
 * @property {Charset} charset
 * @property {string} text without a byte order mark, which editing could move or delete
 * @property {boolean} hasMark
 */

const MAX_HEX_BYTES = 128 * 1024;
const BYTE_ORDER_MARK = '\ufeff';

/**
 * @param {{ text: string, charset: Charset }} decoded
 * @returns {Content}
 */
export function textContent({ text: whole, charset }) {
  const hasMark = whole.startsWith(BYTE_ORDER_MARK);
  const text = whole.slice(hasMark ? 1 : 0);
  return hasOnlyCrlf(text) && text.includes('\r')
    ? { encoding: 'crlf', charset, hasMark, text: text.replaceAll('\r\n', '\n') }
    : { encoding: 'lf', charset, hasMark, text };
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
    ? { encoding: 'hex', charset: 'UTF-8', hasMark: false, text: formatHex(value) }
    : { encoding: 'bytes', charset: 'UTF-8', hasMark: false, text: value };
}

/** @param {Content} content */
export function isText({ encoding }) {
  return encoding === 'lf' || encoding === 'crlf';
}

/**
 * Returns null for malformed hexadecimal, and for a character that the charset lacks.
 * @param {Content} content
 */
export function contentBytes({ encoding, charset, hasMark, text }) {
  const mark = hasMark ? BYTE_ORDER_MARK : '';
  switch (encoding) {
    case 'lf':
      return encodeText(mark + text, charset);
    case 'crlf':
      return encodeText(mark + text.replaceAll('\n', '\r\n'), charset);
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
