import { fromArray, toArray } from './bytes.js';

// The frame in which Kubernetes stores a compressed object (KEP-6264): the magic, a byte for the algorithm, the
// little-endian CRC-32C of all other bytes, and the body.
export const FRAME_MAGIC = '\0k8s';
const CRC_START = 5;
const BODY_START = 9;
const STORED = '\0';
/** Its body is the length of the object in at most three bytes of LEB128, and then raw DEFLATE. */
const DEFLATE = '\x01';

const CRC_TABLE = Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) {
    crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return crc;
});

/** @param {Bytes} frame */
function matchesChecksum(frame) {
  let crc = -1;
  for (const byte of toArray(frame.slice(0, CRC_START) + frame.slice(BODY_START))) {
    crc = (crc >>> 8) ^ (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0);
  }
  return ~crc === new DataView(toArray(frame.slice(CRC_START, BODY_START)).buffer).getInt32(0, true);
}

/**
 * Stops at the declared length, so a small frame cannot fill the memory.
 * @param {Bytes} body
 */
async function inflate(body) {
  const declared = /^[\x80-\xff]{0,2}[^\x80-\xff]/.exec(body)?.[0] ?? '';
  const length = toArray(declared).reduce((sum, byte, index) => sum + ((byte & 0x7f) << (7 * index)), 0);
  const compressed = new Blob([toArray(body.slice(declared.length))]);
  const reader = compressed.stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader();
  let plain = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    plain += fromArray(chunk.value);
    if (plain.length > length) {
      await reader.cancel();
      break;
    }
  }
  return length > 0 && plain.length === length ? plain : null;
}

/**
 * The object in a frame. Null if the frame is damaged, or has an unknown algorithm.
 * @param {Bytes} frame
 */
export async function unframe(frame) {
  if (frame.length < BODY_START || !matchesChecksum(frame)) {
    return null;
  }
  const algorithm = frame[FRAME_MAGIC.length];
  const body = frame.slice(BODY_START);
  return algorithm === STORED ? body : algorithm === DEFLATE ? inflate(body).catch(() => null) : null;
}
