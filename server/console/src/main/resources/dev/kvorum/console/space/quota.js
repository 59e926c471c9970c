import { stat } from '../components/layout.js';
import { amount, formatBytes, formatPercent, formatSeconds } from '../data/format.js';
import { t } from '../language/language.js';

/** @param {Api.Storage} [storage] */
export function databaseStat({ db_bytes_in_use: used, quota_bytes: quota } = {}) {
  if (!used) {
    return stat(t('Database'), '–');
  }
  return stat(
    t('Database'),
    formatBytes(used),
    quota ? t('{0} of the {1} quota', formatPercent(amount(used) / amount(quota)), formatBytes(quota)) : t('No quota'),
  );
}

/** @param {Api.Storage} [storage] */
export function growthStat({ growth_bytes_per_hour: growth, seconds_until_quota: left } = {}) {
  if (amount(growth) <= 0) {
    return stat(t('Growth'), '–', t('None, or too early to tell'));
  }
  return stat(t('Growth'), `${formatBytes(growth)}/h`, left && t('Reaches the quota in {0}', formatSeconds(left)));
}
