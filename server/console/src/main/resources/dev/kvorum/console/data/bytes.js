const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const CHUNK_BYTES = 8192;

/** Characters that cannot be seen, or that change the direction of the text around them. */
export const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/u;

/** A possible UTF-8 sequence, or any other byte that is not printable ASCII. */
const NOT_ASCII = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]/g;

/** @param {Api.Base64} [encoded] */
export function fromBase64(encoded = '') {
  return atob(encoded);
}

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) {
    array[i] = bytes.charCodeAt(i);
  }
  return array;
}

/** @param {Uint8Array} array */
export function fromArray(array) {
  let bytes = '';
  for (let i = 0; i < array.length; i += CHUNK_BYTES) {
    bytes += String.fromCharCode(...array.subarray(i, i + CHUNK_BYTES));
  }
  return bytes;
}

/** @param {string} text */
export function encodeUtf8(text) {
  return fromArray(new TextEncoder().encode(text));
}

/**
 * Returns null if the bytes are not UTF-8. A byte order mark is kept.
 * @param {Bytes} bytes
 */
export function decodeUtf8(bytes) {
  try {
    return strictDecoder.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/**
 * Returns null for binary data.
 * @param {Bytes} bytes
 */
export function asText(bytes) {
  return /[^\t\n\r -\xff]/.test(bytes) ? null : decodeUtf8(bytes);
}

/** @param {Bytes} byte */
export function byteToHex(byte) {
  return byte.charCodeAt(0).toString(16).padStart(2, '0');
}

/** @param {string} digits */
export function hexToByte(digits) {
  return String.fromCharCode(parseInt(digits, 16));
}

/**
 * Decodes UTF-8, and writes invalid bytes and invisible characters as `\xNN`.
 * @param {Bytes} bytes
 */
export function printable(bytes) {
  return bytes.replace(NOT_ASCII, (sequence) => {
    const character = sequence.length > 1 ? decodeUtf8(sequence) : null;
    return character && !INVISIBLE.test(character)
      ? character
      : sequence.replace(/./gs, (byte) => `\\x${byteToHex(byte)}`);
  });
}

/**
 * Like `printable`, but doubles each backslash, so that `parseKey` restores the bytes.
 * @param {Bytes} key
 */
export function escapeKey(key) {
  return printable(key.replaceAll('\\', '\\\\'));
}

/** @param {string} text */
export function parseKey(text) {
  return encodeUtf8(text).replace(/\\\\|\\x[\da-fA-F]{2}/g, (match) =>
    match === '\\\\' ? '\\' : hexToByte(match.slice(2)),
  );
}

/**
 * For keys of any length in a place with little room.
 * @param {Bytes} key
 */
export function shortKey(key, maxBytes = 200) {
  return escapeKey(key.slice(0, maxBytes)) + (key.length > maxBytes ? '…' : '');
}

/**
 * The bytes as one word of a shell command.
 * @param {Bytes} bytes
 */
export function shellWord(bytes) {
  if (/^[\w/.:-]+$/.test(bytes)) {
    return bytes;
  }
  const text = printable(bytes);
  return encodeUtf8(text) === bytes
    ? `'${text.replaceAll("'", "'\\''")}'`
    : `$'${escapeKey(bytes).replaceAll("'", '\\x27')}'`;
}
