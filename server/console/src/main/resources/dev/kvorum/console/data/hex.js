import { byteToHex, hexToByte } from './bytes.js';

export const HEX_ROW_BYTES = 16;

/** @param {Bytes} bytes */
function rowsOf(bytes) {
  return bytes.match(new RegExp(`.{1,${HEX_ROW_BYTES}}`, 'gs')) ?? [];
}

/** @param {Bytes} bytes */
export function formatHex(bytes) {
  return rowsOf(bytes)
    .map((row) => Array.from(row, byteToHex).join(' '))
    .join('\n');
}

/**
 * Lines of hexadecimal digits, each followed by the same bytes as ASCII.
 * @param {Bytes} bytes
 */
export function hexDump(bytes) {
  return rowsOf(bytes).map((row) => `${formatHex(row).padEnd(3 * HEX_ROW_BYTES)} ${row.replace(/[^ -~]/g, '·')}`);
}

/**
 * Returns null unless the text has only pairs of hexadecimal digits and white space.
 * @param {string} text
 */
export function parseHex(text) {
  const digits = text.replace(/\s/g, '');
  return digits.length % 2 || /[^\da-f]/i.test(digits) ? null : digits.replace(/../g, hexToByte);
}
