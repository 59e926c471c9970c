import { a, span } from '../components/elements.js';
import { badge, bar, card } from '../components/layout.js';
import { prefixText } from '../components/names.js';
import { dataTable } from '../components/table.js';
import { fromBase64 } from '../data/bytes.js';
import { amount, formatBytes, formatCount, formatPercent } from '../data/format.js';
import { t } from '../language/language.js';
import { urlWith } from '../state/route.js';

/**
 * The quotas that limit some key under `prefix`, the fullest first.
 * @param {Api.Report | undefined} report
 * @param {Bytes} prefix
 */
export function prefixQuotas(report, prefix) {
  const quotas = (report?.quotas ?? [])
    .filter((quota) => prefixOf(quota).startsWith(prefix) || prefix.startsWith(prefixOf(quota)))
    .toSorted((x, y) => fullness(y) - fullness(x));
  return (
    quotas.length > 0 &&
    card(
      { title: t('Quotas') },
      dataTable(quotas, [
        { title: t('Prefix'), kind: 'wide', cell: prefixLink },
        { title: t('State'), cell: stateBadge },
        {
          title: t('Full'),
          cell: (quota) => span('status', bar([fullness(quota)], 1), formatPercent(fullness(quota))),
        },
        { title: t('Keys'), kind: 'number', cell: (quota) => amountText(quota.keys, quota.max_keys, formatCount) },
        {
          title: t('Size'),
          kind: 'number',
          cell(quota) {
            const size = amountText(quota.bytes, quota.max_bytes, formatBytes);
            return quota.counts_history ? t('{0}, with history', size) : size;
          },
        },
      ]),
    )
  );
}

/** @param {Api.Quota} quota */
function prefixOf(quota) {
  return fromBase64(quota.prefix);
}

/** @param {Api.Quota} quota */
function prefixLink(quota) {
  const prefix = prefixOf(quota);
  return a({ class: 'row', href: urlWith({ prefix }) }, span('clip', prefixText(prefix)));
}

/** @param {Api.Quota} quota */
function stateBadge(quota) {
  if (quota.is_refusing) {
    return badge('critical', t('Refuses writes'));
  }
  return badge(fullness(quota) >= 0.8 ? 'warning' : 'neutral', quota.is_warn_only ? t('Only warns') : t('Enforced'));
}

/**
 * The share of the limit that is nearer. A limit of 0 is always reached, and -1 is no limit.
 * @param {Api.Quota} quota
 */
function fullness(quota) {
  const share = (/** @type {number} */ used, /** @type {number} */ max) => (max === 0 ? 1 : max < 0 ? 0 : used / max);
  return Math.max(
    share(amount(quota.keys), amount(quota.max_keys)),
    share(amount(quota.bytes), amount(quota.max_bytes)),
  );
}

/**
 * @param {Api.Int64 | undefined} used
 * @param {Api.Int64 | undefined} max
 * @param {(value?: Api.Int64) => string} format
 */
function amountText(used, max, format) {
  return amount(max) < 0 ? format(used) : t('{0} of {1}', format(used), format(max));
}
