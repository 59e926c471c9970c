import { h } from 'preact';
import { toBatches, writeInBatches } from '../client/writes.js';
import { FormDialog, openDialog } from '../components/dialog.js';
import { div, fragment, li, p, span, strong, ul } from '../components/elements.js';
import { badge } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { usePages } from '../components/paging.js';
import { notice } from '../components/states.js';
import { showToast } from '../components/toast.js';
import { formatCount, formatKeyCount } from '../data/format.js';
import { DiffView } from '../keys/diff-view.js';
import { t } from '../language/language.js';

/** @import { Skip } from '../client/writes.js' */
/** @import { Plan } from './revert-plan.js' */

const PAGE_KEYS = 10;

/**
 * What a revert or an import will write, with the difference of each key, and what it skips.
 * @param {{ plan: Plan }} props
 */
export function PlanView({ plan: { writes, skips } }) {
  const { page, pager } = usePages(Math.ceil(writes.length / PAGE_KEYS));
  const created = writes.filter(({ current }) => current === null).length;
  const deleted = writes.filter(({ value }) => value === null).length;
  const figures = [created, writes.length - created - deleted, deleted, skips.length].map(formatCount);
  return fragment(
    p('', strong('', t('Create {0}, overwrite {1}, delete {2}, skip {3}.', ...figures))),
    skips.length > 0 && h(SkipList, { skips }),
    toBatches(writes).length > 1 &&
      notice('warning', t('This takes several transactions, so clients can see a part of it before the rest.')),
    writes
      .slice(page * PAGE_KEYS, (page + 1) * PAGE_KEYS)
      .map(({ key, current, value }) =>
        div(
          { key, class: 'card' },
          div(
            'toolbar',
            value === null
              ? badge('critical', t('Delete'))
              : badge(current === null ? 'good' : 'accent', current === null ? t('Create') : t('Overwrite')),
            span('clip', keyText(key)),
          ),
          h(DiffView, { name: key, before: current ?? '', after: value ?? '' }),
        ),
      ),
    pager,
  );
}

/** @param {{ skips: Skip[] }} props */
function SkipList({ skips }) {
  const { page, pager } = usePages(Math.ceil(skips.length / PAGE_KEYS));
  return div(
    'card',
    ul(
      'card-body',
      skips
        .slice(page * PAGE_KEYS, (page + 1) * PAGE_KEYS)
        .map(({ key, reason }) => li('row wrap', badge('warning', t('Skipped')), keyText(key), span('muted', reason))),
    ),
    pager,
  );
}

/**
 * Writes a plan. If keys had to be skipped meanwhile, a dialog names them.
 * @param {Plan} plan
 */
export async function carryOut({ writes }) {
  const skips = await writeInBatches(writes);
  const summary = t('Changed {0}', formatKeyCount(writes.length - skips.length));
  if (skips.length === 0) {
    showToast(summary);
    return;
  }
  openDialog(
    h(
      FormDialog,
      { key: 'skips', title: t('Some keys were not written'), action: t('Close') },
      p('', summary),
      h(SkipList, { skips }),
    ),
  );
}
