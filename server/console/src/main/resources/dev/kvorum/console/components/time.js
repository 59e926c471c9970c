import { amount, formatDate } from '../data/format.js';
import { t } from '../language/language.js';
import { span } from './elements.js';

/**
 * In the browser's zone, and in the format that `etcdctl` takes.
 * @param {Api.Int64 | number} millis since 1970
 */
export function localTime(millis) {
  const offsetMillis = new Date(amount(millis)).getTimezoneOffset() * 60_000;
  return new Date(amount(millis) - offsetMillis).toISOString().slice(0, 19).replace('T', ' ');
}

/**
 * When a revision was written: a time, or a range if the member does not know it precisely.
 * @param {Api.RevisionTime | undefined} time
 */
export function revisionTime(time) {
  if (!time) {
    return span('muted', t('Time unknown'));
  }
  const { earliest_millis: earliest, latest_millis: latest } = time;
  if (earliest === latest) {
    return span({ class: 'time', title: formatDate(latest) }, localTime(latest));
  }
  const [from, to] = [localTime(earliest), localTime(amount(latest) + 999)];
  return span(
    { class: 'time', title: t('The member knows only this range of time.') },
    `${from} – ${from.slice(0, 10) === to.slice(0, 10) ? to.slice(11) : to}`,
  );
}
