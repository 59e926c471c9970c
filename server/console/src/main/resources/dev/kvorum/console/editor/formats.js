import { t } from '../language/language.js';

/** @typedef {'text' | 'yaml' | 'json' | 'properties' | 'toml'} Format */

/** @type {Record<Format, string>} */
export const FORMAT_NAMES = {
  text: t('Plain text'),
  yaml: 'YAML',
  json: 'JSON',
  properties: 'properties',
  toml: 'TOML',
};

/**
 * The format that the end of the key names, or else the one that the first line looks like.
 * @param {Bytes} key
 * @param {string} text
 * @returns {Format}
 */
export function guessFormat(key, text) {
  const extension = /[./](ya?ml|json|properties|toml)$/i.exec(key)?.[1]?.toLowerCase();
  if (extension) {
    return extension === 'yml' ? 'yaml' : /** @type {Format} */ (extension);
  }
  const start = withoutMark(text.slice(0, 10_000));
  const firstLine = /^[ \t]*[^\s#!].*/m.exec(start)?.[0] ?? '';
  if (/^\[\[?[a-z][\w."-]*\]\]?\s*(#|$)/im.test(start) && /^[\w"-]+ *=/m.test(start)) {
    return 'toml';
  } else if (/^\s*[{[]/.test(firstLine)) {
    return 'json';
  } else if (/^(---|- |[\p{L}\d_."'/-]+:(\s|$))/u.test(firstLine)) {
    return 'yaml';
  }
  return /^[\w.[\]-]+ *=/.test(firstLine) ? 'properties' : 'text';
}

/** @param {string} text */
function withoutMark(text) {
  return text.replace(/^\ufeff/, '');
}

/**
 * Each loads its library, and returns a function that throws for invalid text.
 * @type {Record<Format, (text: string) => Promise<() => unknown>>}
 */
const PARSERS = {
  text: async () => () => undefined,
  json: async (text) => () => JSON.parse(text),
  async yaml(text) {
    const { DEFAULT_SCHEMA, Type, loadAll } = await import('js-yaml');
    // Programs define their own tags, such as `!secret`.
    const kinds = /** @type {const} */ (['scalar', 'sequence', 'mapping']);
    const schema = DEFAULT_SCHEMA.extend(kinds.map((kind) => new Type('', { kind, multi: true })));
    return () => loadAll(text, null, { schema });
  },
  async toml(text) {
    const { parseTOML } = await import('confbox/toml');
    return () => parseTOML(text);
  },
  // Java refuses a properties file only for a malformed Unicode escape.
  properties: async (text) => () => {
    const isMalformed = (/** @type {string} */ line) =>
      !/^\s*[#!]/.test(line) && /\\u(?![\da-fA-F]{4})/.test(line.replaceAll('\\\\', ''));
    const index = text.split('\n').findIndex(isMalformed);
    if (index >= 0) {
      const message = t('{0} needs four hexadecimal digits. Write a backslash as {1}.', '\\u', '\\\\');
      throw Object.assign(new Error(message), { line: index + 1 });
    }
  },
};

/**
 * Why the text is not valid, or null if it is. The promise is rejected only if the parser cannot be loaded.
 * @param {Format} format
 * @param {string} text
 */
export async function findProblem(format, text) {
  const parse = await PARSERS[format](withoutMark(text));
  try {
    parse();
    return null;
  } catch (thrown) {
    const error = /** @type {Error & { reason?: string, mark?: { line: number }, line?: number }} */ (thrown);
    const reason = error.reason ?? error.message.split('\n', 1)[0]?.slice(0, 200);
    const line = error.mark ? error.mark.line + 1 : error.line;
    return line
      ? t('This is not valid {0}. Line {1}: {2}', FORMAT_NAMES[format], line, reason)
      : t('This is not valid {0}: {1}', FORMAT_NAMES[format], reason);
  }
}
