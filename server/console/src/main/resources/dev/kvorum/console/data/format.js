import { language, t } from '../language/language.js';

/** @typedef {Api.Int64 | number} Amount */

const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

const tenths = new Intl.NumberFormat('en', { minimumFractionDigits: 1, maximumFractionDigits: 1 });
const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const rounded = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });

/**
 * For counts, sizes and times. Not for IDs.
 * @param {Amount} [value]
 */
export function amount(value = 0) {
  return Number(value);
}

/** @param {Amount} [value] */
export function formatCount(value) {
  return whole.format(amount(value));
}

/** @param {Amount} [value] */
export function formatCompact(value) {
  return amount(value) > 0 && amount(value) < 0.1 ? '<0.1' : compact.format(amount(value));
}

/**
 * @param {Amount | undefined} value
 * @param {string} one the English message for a count of 1, such as `{0} key`
 * @param {string} many the message for other counts. Chinese has only this form.
 */
export function plural(value, one, many) {
  return t(amount(value) === 1 && language === 'en' ? one : many, formatCount(value));
}

/** @param {Amount} [value] */
export function formatKeyCount(value) {
  return plural(value, '{0} key', '{0} keys');
}

/**
 * @param {number} value
 * @param {number} base
 * @param {string[]} units
 */
function scaled(value, base, units) {
  const power = Math.max(
    0,
    units.findLastIndex((_, index) => Math.abs(value) >= base ** index),
  );
  return `${rounded.format(value / base ** power)} ${units[power] ?? ''}`;
}

/**
 * With the units and the rounding of the doctor's findings.
 * @param {Amount} [bytes]
 */
export function formatBytes(bytes) {
  const power = Math.max(
    0,
    BYTE_UNITS.findLastIndex((_, index) => amount(bytes) >= 999.5 * 1000 ** (index - 1)),
  );
  const value = amount(bytes) / 1000 ** power;
  return `${(power > 0 && value < 9.95 ? tenths : whole).format(value)} ${BYTE_UNITS[power] ?? ''}`;
}

/** @param {Amount} [nanos] */
export function formatNanos(nanos) {
  return scaled(Math.round(amount(nanos) / 1000), 1000, ['µs', 'ms', 's']);
}

/** @param {Amount} [value] */
export function formatSeconds(value) {
  const seconds = amount(value);
  if (seconds < 120) {
    return t('{0} s', formatCount(seconds));
  }
  if (seconds < 2 * 3600) {
    return t('{0} min', formatCount(seconds / 60));
  }
  return seconds < 2 * 86_400
    ? t('{0} h', formatCount(seconds / 3600))
    : plural(seconds / 86_400, '{0} day', '{0} days');
}

/** @param {number} fraction */
export function formatPercent(fraction) {
  return fraction > 0 && fraction < 0.01 ? '<1%' : `${formatCount(fraction * 100)}%`;
}

/** @param {Amount} [millis] since 1970 */
export function formatTime(millis) {
  return new Date(amount(millis)).toTimeString().slice(0, 8);
}

/** @param {Amount} [millis] since 1970 */
export function formatDate(millis) {
  return new Date(amount(millis)).toLocaleString(language === 'zh' ? 'zh-CN' : 'en-GB', {
    dateStyle: 'medium',
    timeStyle: 'long',
  });
}

/**
 * In hexadecimal, as etcdctl prints the IDs of leases and members.
 * @param {Api.Int64} id
 */
export function formatId(id) {
  return BigInt(id).toString(16);
}

/**
 * Returns undefined if the text is not an ID.
 * @param {string} [text]
 */
export function parseId(text = '') {
  if (!/^-?[\da-f]{1,16}$/i.test(text)) {
    return undefined;
  }
  return String(text.startsWith('-') ? -BigInt(`0x${text.slice(1)}`) : BigInt(`0x${text}`));
}

/** @param {string} text */
export function capitalize(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
