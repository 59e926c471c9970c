import { h } from 'preact';
import { call } from '../client/gateway.js';
import { textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { a, dl, fragment, h2, header } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { stat } from '../components/layout.js';
import { keyText } from '../components/names.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { formatBytes, formatCount } from '../data/format.js';
import { prefixRange } from '../data/ranges.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { pageUrl } from '../state/route.js';
import { DeletePrefixDialog } from './dialogs.js';
import { LiveChanges } from './live-changes.js';

/** @param {{ prefix: Bytes }} props */
export function PrefixView({ prefix }) {
  const { canEdit, readableParts } = useAccess();
  const range = prefixRange(prefix);
  const ranges = readableParts(range);
  const query = useQuery(() => call('inspect/usage', { prefix: btoa(prefix), limit: 1 }), [], 3000);
  if (ranges.length === 0) {
    return emptyState('lock', 'No permission', 'Your roles do not let you read any key here.');
  }
  return fragment(
    header(
      'detail-header',
      h2('grow', prefix ? keyText(prefix) : 'All keys'),
      a({ class: 'button', href: pageUrl('space', { prefix }) }, icon('space'), 'Show space'),
      prefix &&
        canEdit(range) &&
        textButton('Delete prefix', () => openDialog(h(DeletePrefixDialog, { prefix })), { icon: 'trash' }),
    ),
    whenLoaded(query, ({ total }) =>
      dl(
        'stats',
        stat('Keys', formatCount(total?.keys)),
        stat('Live data', formatBytes(total?.live_bytes)),
        stat('History', formatBytes(total?.history_bytes)),
      ),
    ),
    h(LiveChanges, { ranges }),
  );
}
