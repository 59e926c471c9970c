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
  const start = text.slice(0, 10_000);
  const firstLine = /^[ \t]*[^\s#!].*/m.exec(start)?.[0] ?? '';
  if (/^\[\[?[a-z][\w."-]*\]\]?\s*(#|$)/im.test(start) && /^[\w"-]+ *= *["'[]/m.test(start)) {
    return 'toml';
  } else if (/^\s*(\{\s*["}]|\[\s*[{["\]]|[{[]\s*$)/.test(firstLine)) {
    return 'json';
  } else if (/^(---|- |[\p{L}\d_."'/-]+:(\s|$))/u.test(firstLine)) {
    return 'yaml';
  }
  return /^[\w.[\]-]+ *=/.test(firstLine) ? 'properties' : 'text';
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
    // The parser refuses integers that a JavaScript number cannot hold, which TOML allows.
    return () => parseTOML(text.replace(/(?<=[=,[]\s{0,9}[+-]?)\d[\d_]{15,}/g, '1'));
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
 * Legal YAML that loses a setting: it becomes a part of a name, or a piece of text.
 * @type {[RegExp, string][]}
 */
const YAML_MISTAKES = [
  [/^ *[\u00a0\u2000-\u200b\u3000]/m, t('The indentation has a special space.')],
  [/(?<=^|:\n) *[\w.-]+\uff1a/, t('The colon is a full-width one.')],
  [/(?<=^|:\n) *[a-zA-Z][\w.-]*(:[^\s/]|=)[^\s:]*(\n|$)/, t('A name needs a colon and a space after it.')],
];

/** @typedef {{ message: string, isInvalid: boolean }} Problem */

/**
 * Why the text is not valid, or a likely mistake in it. The promise is rejected only if the parser cannot be loaded.
 * @param {Format} format
 * @param {string} text
 * @returns {Promise<Problem | null>}
 */
export async function findProblem(format, text) {
  const parse = await PARSERS[format](text);
  try {
    parse();
  } catch (thrown) {
    const error = /** @type {Error & { reason?: string, mark?: { line: number }, line?: number }} */ (thrown);
    const reason = error.reason ?? error.message.split('\n', 1)[0]?.slice(0, 200);
    const line = error.mark ? error.mark.line + 1 : error.line;
    const message = line
      ? t('This is not valid {0}. Line {1}: {2}', FORMAT_NAMES[format], line, reason)
      : t('This is not valid {0}: {1}', FORMAT_NAMES[format], reason);
    return { message, isInvalid: true };
  }
  for (const [pattern, reason] of format === 'yaml' ? YAML_MISTAKES : []) {
    const at = text.search(pattern);
    if (at >= 0) {
      const line = text.slice(0, at).split('\n').length;
      return { message: t('Line {0} may be a mistake. {1}', line, reason), isInvalid: false };
    }
  }
  return null;
}

/**
 * The problem of a changed text, unless the old text had one too, and so may not be meant to have this format.
 * @param {Format} format
 * @param {string} oldText
 * @param {string} text
 */
export async function findNewProblem(format, oldText, text) {
  const problem = await findProblem(format, text);
  const old = problem && oldText ? await findProblem(format, oldText) : null;
  return old && (old.isInvalid || !problem?.isInvalid) ? null : problem;
}
