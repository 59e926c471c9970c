import { diffArrays } from 'diff';
import { decodeText, hasOnlyCrlf } from './charsets.js';
import { plural } from './format.js';
import { HEX_ROW_BYTES, hexDump } from './hex.js';
import { indentJson, isJsonDocument } from './json.js';

/**
 * @typedef {object} DiffLine
 * @property {'same' | 'added' | 'removed' | 'gap'} kind
 * @property {string} text
 * @property {{ head: number, tail: number }} [kept] the code points at both ends that a replaced line has kept
 */

const CONTEXT_LINES = 3;
/** @type {import('diff').BaseOptions & { maxEditLength: number }} */
const DIFF_OPTIONS = { maxEditLength: 400 };
const MAX_COMPARED_LINES = 20_000;
const MAX_RUN_LINES = 200;
const MAX_LINE_LENGTH = 400;

/**
 * The numbers of equal items at the start and at the end.
 * @param {ArrayLike<string>} x
 * @param {ArrayLike<string>} y
 */
function commonEnds(x, y) {
  const shorter = Math.min(x.length, y.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && x[head] === y[head]) {
    head++;
  }
  while (head + tail < shorter && x[x.length - 1 - tail] === y[y.length - 1 - tail]) {
    tail++;
  }
  return { head, tail };
}

/** @satisfies {Record<string, (count: number) => string>} */
const GAP_TEXTS = {
  sameLines: (count) => plural(count, '{0} unchanged line', '{0} unchanged lines'),
  moreLines: (count) => plural(count, '{0} more line', '{0} more lines'),
  sameBytes: (count) => plural(count, '{0} unchanged byte', '{0} unchanged bytes'),
  moreBytes: (count) => plural(count, '{0} more byte', '{0} more bytes'),
};

/**
 * @param {number} count
 * @param {keyof typeof GAP_TEXTS} what is left out
 * @returns {DiffLine[]}
 */
function gap(count, what) {
  return count > 0 ? [{ kind: 'gap', text: GAP_TEXTS[what](count) }] : [];
}

/**
 * @param {DiffLine['kind']} kind
 * @param {string[]} texts
 * @returns {DiffLine[]}
 */
function abridge(kind, texts) {
  const lines = (/** @type {string[]} */ part) => part.map((text) => ({ kind, text }));
  if (kind === 'same' && texts.length > 3 * CONTEXT_LINES) {
    return [
      ...lines(texts.slice(0, CONTEXT_LINES)),
      ...gap(texts.length - 2 * CONTEXT_LINES, 'sameLines'),
      ...lines(texts.slice(-CONTEXT_LINES)),
    ];
  }
  return [...lines(texts.slice(0, MAX_RUN_LINES)), ...gap(texts.length - MAX_RUN_LINES, 'moreLines')];
}

/**
 * Pairs removed lines with the added lines that follow them.
 * @param {DiffLine[]} lines
 */
function markKeptEnds(lines) {
  /** @type {DiffLine[]} */
  let removed = [];
  for (const line of lines) {
    const old = line.kind === 'added' ? removed.shift() : undefined;
    if (old) {
      line.kept = commonEnds([...old.text], [...line.text]);
      old.kept = line.kept;
    } else if (line.kind === 'removed') {
      removed.push(line);
    } else if (line.kind === 'same') {
      removed = [];
    }
  }
  return lines;
}

/**
 * If the shortest edit is too costly to find, all lines between the equal ends count as replaced.
 * @param {string[]} before
 * @param {string[]} after
 */
function compareLines(before, after) {
  const { head, tail } = commonEnds(before, after);
  const removed = before.slice(head, before.length - tail);
  const added = after.slice(head, after.length - tail);
  const changes =
    removed.length + added.length <= MAX_COMPARED_LINES ? diffArrays(removed, added, DIFF_OPTIONS) : undefined;
  const middle = changes?.flatMap((change) =>
    abridge(change.added ? 'added' : change.removed ? 'removed' : 'same', change.value),
  );
  return [
    ...abridge('same', before.slice(0, head)),
    ...markKeptEnds(middle ?? [...abridge('removed', removed), ...abridge('added', added)]),
    ...abridge('same', before.slice(before.length - tail)),
  ];
}

/**
 * Only the region around the first difference is turned into a hex dump.
 * @param {Bytes} before
 * @param {Bytes} after
 */
function compareBinary(before, after) {
  const { head } = commonEnds(before, after);
  const start = Math.max(0, Math.floor(head / HEX_ROW_BYTES) - CONTEXT_LINES) * HEX_ROW_BYTES;
  const end = start + (MAX_COMPARED_LINES / 10) * HEX_ROW_BYTES;
  const rest = before.slice(end) === after.slice(end) ? 'sameBytes' : 'moreBytes';
  return [
    ...gap(start, 'sameBytes'),
    ...compareLines(hexDump(before.slice(start, end)), hexDump(after.slice(start, end))),
    ...gap(Math.max(before.length, after.length) - end, rest),
  ];
}

/** @param {string} text */
function splitLines(text) {
  const piece = new RegExp(`.{1,${MAX_LINE_LENGTH}}`, 'gsu');
  return text ? text.split('\n').flatMap((line) => line.match(piece) ?? '') : [];
}

/**
 * @param {string} before
 * @param {string} after
 */
export function compareTexts(before, after) {
  // A final line end is shown as an empty line only if one side lacks it.
  const end = [before, after].every((text) => !text || /.\n$/s.test(text)) ? -1 : undefined;
  return compareLines(splitLines(before.slice(0, end)), splitLines(after.slice(0, end)));
}

/**
 * A unified difference of bounded size. JSON is indented first, unless only its white space has changed.
 * @param {Bytes} before
 * @param {Bytes} after
 */
export function compareValues(before, after) {
  const oldText = decodeText(before)?.text;
  const newText = decodeText(after)?.text;
  // If only the encoding has changed, the texts are equal.
  if (oldText === undefined || newText === undefined || oldText === newText) {
    return compareBinary(before, after);
  }
  if ([oldText, newText].every((text) => !text || isJsonDocument(text))) {
    const oldJson = indentJson(oldText);
    const newJson = indentJson(newText);
    if (oldJson !== newJson) {
      return compareTexts(oldJson, newJson);
    }
  }
  // Carriage returns are shown only if they can be part of the change.
  return [oldText, newText].every(hasOnlyCrlf)
    ? compareTexts(oldText.replaceAll('\r', ''), newText.replaceAll('\r', ''))
    : compareTexts(oldText, newText);
}
