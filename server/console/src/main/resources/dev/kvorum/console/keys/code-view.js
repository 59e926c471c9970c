import { useMemo } from 'preact/hooks';
import { bdi, div, fragment, span } from '../components/elements.js';
import { usePages } from '../components/paging.js';
import { INVISIBLE, encodeUtf8, printable } from '../data/bytes.js';
import { HEX_ROW_BYTES, hexDump } from '../data/hex.js';
import { t } from '../language/language.js';

const HEX_PAGE_BYTES = 4096;
const PAGE_LINES = 500;
const PAGE_LENGTH = 24_000;
const HIDDEN_RUN = new RegExp(`((?:(?!\\t)${INVISIBLE.source})+)`, 'u');
const JSON_LINE = /^(\s*)("(?:[^"\\]|\\.)*"(?=: ))?(: )?(.*?)(,?)$/s;
const YAML_LINE = /^([ -]*)(\S+(?=:(?: |$)))?(.*)$/s;

/**
 * Shows invisible characters as marked escapes.
 * @param {string} text
 */
export function visibleText(text) {
  return text.split(HIDDEN_RUN).map((part, index) => (index % 2 ? span('escape', printable(encodeUtf8(part))) : part));
}

/**
 * @param {string | number} gutter
 * @param {Children} content
 */
export function codeLine(gutter, content, kind = '') {
  return div(`line ${kind}`, span('gutter', gutter), span('', content));
}

/**
 * @param {string} title
 * @param {Children} lines
 */
export function codeBlock(title, lines, kind = '') {
  return div({ class: `code ${kind}`, role: 'group', 'aria-label': title, tabIndex: 0 }, lines);
}

/** @param {string} line of indented JSON */
function colourJson(line) {
  const [, indent, name, colon, value = '', comma] = JSON_LINE.exec(line) ?? [];
  const kind = value.startsWith('"') ? 'json-string' : /^[\w-]/.test(value) ? 'json-literal' : '';
  return [indent, name && bdi('json-name', visibleText(name)), colon, bdi(kind, visibleText(value)), comma];
}

/** @param {string} line */
function colourYaml(line) {
  const [, indent, name, rest = ''] = YAML_LINE.exec(line) ?? [];
  return [indent, name && bdi('json-name', visibleText(name)), visibleText(rest)];
}

/**
 * A page ends with a line, unless one line is longer than a page.
 * @param {string} text
 */
function paginate(text) {
  const pages = [];
  for (let start = 0, firstLine = 1; start < text.length;) {
    const splitsPair = (text.codePointAt(start + PAGE_LENGTH - 1) ?? 0) > 0xffff;
    const end = start + PAGE_LENGTH + (splitsPair ? 1 : 0);
    const lines = text.slice(start, end).split('\n', PAGE_LINES + 1);
    const endsWithLine = lines.length > PAGE_LINES || (lines.length > 1 && end < text.length);
    if (endsWithLine) {
      lines.pop();
    }
    pages.push({ firstLine, lines });
    start = endsWithLine ? start + lines.join('\n').length + 1 : end;
    firstLine += endsWithLine ? lines.length : 0;
  }
  return pages;
}

/** @param {{ text: string, format: string }} props */
export function TextView({ text, format }) {
  const pages = useMemo(() => paginate(text), [text]);
  const { page, pager } = usePages(pages.length);
  const rows = useMemo(() => {
    const { lines = [], firstLine = 1 } = pages[page] ?? {};
    const show = format === 'json' ? colourJson : format === 'yaml' ? colourYaml : visibleText;
    return lines.map((line, index) => codeLine(firstLine + index, show(line)));
  }, [pages, page]);
  return fragment(pager, codeBlock(t('Content'), rows));
}

/** @param {{ value: Bytes }} props */
export function HexView({ value }) {
  const { page, pager } = usePages(Math.ceil(value.length / HEX_PAGE_BYTES));
  const start = page * HEX_PAGE_BYTES;
  const rows = hexDump(value.slice(start, start + HEX_PAGE_BYTES)).map((line, index) =>
    codeLine((start + index * HEX_ROW_BYTES).toString(16).padStart(6, '0'), line),
  );
  return fragment(pager, codeBlock(t('Content'), rows, 'hex'));
}
