import { asText, encodeUtf8, toArray } from './bytes.js';

/** @typedef {'UTF-8' | 'UTF-16LE' | 'UTF-16BE' | 'GBK' | 'Windows-1252'} Charset */

const CONTROL = /[^\t\n\r -\uffff]/;

/** @type {Map<Charset, Map<string, Bytes>>} */
const encoders = new Map();

/**
 * Null if the bytes are invalid in the charset. A byte order mark is kept.
 * @param {Bytes} bytes
 * @param {Charset} charset
 */
function decode(bytes, charset) {
  try {
    return new TextDecoder(charset, { fatal: true, ignoreBOM: true }).decode(toArray(bytes));
  } catch {
    return null;
  }
}

/**
 * The bytes of each character outside ASCII. Browsers can only decode these charsets, so this inverts the decoder.
 * @param {'GBK' | 'Windows-1252'} charset
 */
function encoderOf(charset) {
  let encoder = encoders.get(charset);
  if (!encoder) {
    encoder = new Map();
    const decoder = new TextDecoder(charset);
    const [first, last] = charset === 'GBK' ? [0x8140, 0xfefe] : [0x80, 0xff];
    for (let code = last; code >= first; code--) {
      const bytes = code > 0xff ? String.fromCharCode(code >> 8, code & 0xff) : String.fromCharCode(code);
      encoder.set(decoder.decode(toArray(bytes)), bytes);
    }
    encoder.delete('\ufffd');
    encoders.set(charset, encoder);
  }
  return encoder;
}

/**
 * Null if the charset lacks a character.
 * @param {string} text
 * @param {Charset} charset
 */
export function encodeText(text, charset) {
  if (charset === 'UTF-8') {
    return encodeUtf8(text);
  }
  if (charset === 'UTF-16LE' || charset === 'UTF-16BE') {
    return text.replace(/[^]/g, (unit) => {
      const [high, low] = [unit.charCodeAt(0) >> 8, unit.charCodeAt(0) & 0xff];
      return charset === 'UTF-16LE' ? String.fromCharCode(low, high) : String.fromCharCode(high, low);
    });
  }
  const encoder = encoderOf(charset);
  const beyondAscii = /[\x80-\u{10ffff}]/gu;
  return (text.match(beyondAscii) ?? []).every((character) => encoder.has(character))
    ? text.replace(beyondAscii, (character) => encoder.get(character) ?? '')
    : null;
}

/**
 * Null unless the bytes are text in the charset, and that text encodes to the same bytes.
 * @param {Bytes} bytes
 * @param {Charset} charset
 */
export function decodeExactly(bytes, charset) {
  const text = decode(bytes, charset);
  return text !== null && !CONTROL.test(text) && encodeText(text, charset) === bytes ? { text, charset } : null;
}

/**
 * The text of a value, and the charset that it most likely has. Null for binary data.
 * @param {Bytes} bytes
 * @returns {{ text: string, charset: Charset } | null}
 */
export function decodeText(bytes) {
  const text = asText(bytes);
  if (text !== null) {
    return { text, charset: 'UTF-8' };
  }
  if (bytes.startsWith('\xff\xfe') || bytes.startsWith('\xfe\xff')) {
    return decodeExactly(bytes, bytes[0] === '\xff' ? 'UTF-16LE' : 'UTF-16BE');
  }
  if (CONTROL.test(bytes)) {
    return null;
  }
  // Common Chinese characters have two high bytes. Western text has few high bytes, and only inside its words.
  const high = bytes.match(/[\x80-\xff]/g)?.length ?? 0;
  const paired = bytes.match(/[\xa1-\xfe]{4,}|(?<![A-Za-z])[\xa1-\xfe]{2}(?![A-Za-z])/g)?.join('').length ?? 0;
  return (
    (paired >= 0.6 * high ? decodeExactly(bytes, 'GBK') : null) ??
    (high <= 0.3 * bytes.length ? decodeExactly(bytes, 'Windows-1252') : null)
  );
}

/**
 * Whether each line end of the text is CRLF.
 * @param {string} text
 */
export function hasOnlyCrlf(text) {
  return !/[\r\n]/.test(text.replaceAll('\r\n', ''));
}
