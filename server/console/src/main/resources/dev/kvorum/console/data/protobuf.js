const VARINT = 0;
const FIXED64 = 1;
const LENGTH_DELIMITED = 2;
const FIXED32 = 5;

/**
 * The fields of a message, each with its number. Integers are signed and keep all 64 bits.
 * @param {Bytes} message
 * @returns {Generator<[number, bigint | Bytes]>}
 * @throws {SyntaxError} at the first malformed field
 */
export function* readFields(message) {
  let position = 0;

  function readVarint() {
    let value = 0n;
    for (let shift = 0n; shift < 70n && position < message.length; shift += 7n) {
      const byte = message.charCodeAt(position++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        return BigInt.asIntN(64, value);
      }
    }
    throw new SyntaxError('an integer has no end');
  }

  /** @param {number} length */
  function readBytes(length) {
    if (length < 0 || length > message.length - position) {
      throw new SyntaxError('a field is longer than its message');
    }
    position += length;
    return message.slice(position - length, position);
  }

  while (position < message.length) {
    const tag = Number(readVarint());
    const number = Math.floor(tag / 8);
    switch (number > 0 && number < 2 ** 29 && tag % 8) {
      case VARINT:
        yield [number, readVarint()];
        break;
      case LENGTH_DELIMITED:
        yield [number, readBytes(Number(readVarint()))];
        break;
      case FIXED64:
        yield [number, readBytes(8)];
        break;
      case FIXED32:
        yield [number, readBytes(4)];
        break;
      default:
        throw new SyntaxError('a field has an invalid tag');
    }
  }
}
