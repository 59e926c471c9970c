import { CHINESE } from './zh.js';

const LANGUAGE_ITEM = 'kvorum.language';

/** The first of the browser's languages that the console has. */
const browserLanguage = navigator.languages.map((tag) => tag.slice(0, 2)).find((tag) => tag === 'en' || tag === 'zh');

export const language = (localStorage.getItem(LANGUAGE_ITEM) ?? browserLanguage) === 'zh' ? 'zh' : 'en';
document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';

/** Modules translate their constants when they load, so the page must be reloaded afterwards. */
export function chooseOtherLanguage() {
  const other = language === 'zh' ? 'en' : 'zh';
  if (other === (browserLanguage ?? 'en')) {
    localStorage.removeItem(LANGUAGE_ITEM);
  } else {
    localStorage.setItem(LANGUAGE_ITEM, other);
  }
}

/**
 * Translates a message, and puts elements or text in the places of `{0}`, `{1}` and so on.
 * @param {string} message in English. It must be a literal, so that `checks/console/texts.js` finds it.
 * @param {Children[]} values
 */
export function rich(message, ...values) {
  const translated = (language === 'zh' && CHINESE[message]) || message;
  return translated.split(/\{(\d)\}/).map((part, index) => (index % 2 ? values[Number(part)] : part));
}

/**
 * Like `rich`, for plain text.
 * @param {string} message
 * @param {(string | number | undefined)[]} values
 */
export function t(message, ...values) {
  return rich(message, ...values).join('');
}
