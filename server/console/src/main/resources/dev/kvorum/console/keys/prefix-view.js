import { h } from 'preact';
import { call } from '../client/gateway.js';
import { choiceLinks, chosen, textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { a, fragment, h2, header } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { facts } from '../components/layout.js';
import { prefixText } from '../components/names.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { formatBytes, formatCount } from '../data/format.js';
import { prefixRange } from '../data/ranges.js';
import { PrefixHistory } from '../history/prefix-history.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { DeletePrefixDialog } from './dialogs.js';
import { KeyList } from './key-list.js';
import { LiveChanges } from './live-changes.js';

const TABS = { '': t('Keys'), history: t('History'), live: t('Live changes') };

/** @param {{ prefix: Bytes, params: Params }} props */
export function PrefixView({ prefix, params }) {
  const { canEdit, readableParts } = useAccess();
  const range = prefixRange(prefix);
  const ranges = readableParts(range);
  const tab = chosen('tab', TABS);
  const query = useQuery(() => call('inspect/usage', { prefix: btoa(prefix), limit: 1 }), [], 3000);
  if (ranges.length === 0) {
    return emptyState('lock', t('No permission'), t('Your roles do not let you read any key here.'));
  }
  return fragment(
    header(
      'detail-header',
      h2('grow', prefixText(prefix)),
      a({ class: 'button', href: pageUrl('space', { prefix }) }, icon('space'), t('Show space')),
      prefix &&
        canEdit(range) &&
        textButton(t('Delete prefix'), () => openDialog(h(DeletePrefixDialog, { prefix })), { icon: 'trash' }),
    ),
    whenLoaded(query, ({ total }) =>
      facts([
        [t('Keys'), formatCount(total?.keys)],
        [t('Live data'), formatBytes(total?.live_bytes)],
        [t('Size of the history'), formatBytes(total?.history_bytes)],
      ]),
    ),
    choiceLinks('tabs', t('Views of the prefix'), 'tab', TABS),
    tab === 'history'
      ? h(PrefixHistory, { prefix, params })
      : tab === 'live'
        ? h(LiveChanges, { ranges })
        : h(KeyList, { prefix }),
  );
}
