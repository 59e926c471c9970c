import { stat } from '../components/layout.js';
import { amount, formatBytes, formatPercent, formatSeconds } from '../data/format.js';

/** @param {Api.Storage} [storage] */
export function databaseStat({ db_bytes_in_use: used, quota_bytes: quota } = {}) {
  if (!used) {
    return stat('Database', '–');
  }
  return stat(
    'Database',
    formatBytes(used),
    quota ? `${formatPercent(amount(used) / amount(quota))} of the ${formatBytes(quota)} quota` : 'No quota',
  );
}

/** @param {Api.Storage} [storage] */
export function growthStat({ growth_bytes_per_hour: growth, seconds_until_quota: left } = {}) {
  if (amount(growth) <= 0) {
    return stat('Growth', '–', 'None, or too early to tell');
  }
  return stat('Growth', `${formatBytes(growth)}/h`, left && `Reaches the quota in ${formatSeconds(left)}`);
}
